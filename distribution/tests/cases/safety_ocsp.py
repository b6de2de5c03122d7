"""Responders with an underscore in their name, and behind a proxy, are asked; certificates guard the dashboard too. Needs openssl."""
# case: gate=release seconds=22 cpu=6 needs=openssl

import base64
import ssl
import subprocess
import tempfile
import threading
from http.client import HTTPSConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import unquote

from peer import Client, Server, check, done, free_port

folder = Path(tempfile.mkdtemp(prefix="case-"))
asked: list[tuple[str, str]] = []


def openssl(arguments: str, given: bytes = b"") -> bytes:
    return subprocess.run(["openssl", *arguments.split()], cwd=folder, input=given, capture_output=True, check=True).stdout


def issue(name: str, more: str) -> None:
    key = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
    openssl(f"req -x509 {key} -days 2 -subj /CN={name} -keyout {name}.key -out {name}.pem {more}")


class Responder(BaseHTTPRequestHandler):
    """Also stands in for a proxy, which gets the whole URL."""

    def do_GET(self) -> None:
        asked.append((self.path, self.headers.get("Proxy-Authorization", "")))
        question = base64.b64decode(unquote(self.path.rsplit("/", 1)[1]))
        answer = openssl("ocsp -index index -CA ca.pem -rsigner ca.pem -rkey ca.key -ndays 1 -reqin - -respout -", question)
        self.send_response(200)
        self.end_headers()
        self.wfile.write(answer)

    def log_message(self, *_: object) -> None:
        pass


def showing(name: str) -> ssl.SSLContext:
    tls = ssl.create_default_context(cafile=folder / "ca.pem")
    tls.verify_flags &= ~ssl.VERIFY_X509_STRICT
    tls.load_cert_chain(folder / f"{name}.pem", folder / f"{name}.key")
    return tls


def admits(port: int, name: str) -> bool:
    try:
        Client(port, tls=showing(name), timeout=20).flush()
    except (OSError, EOFError):
        return False
    return True


web = ThreadingHTTPServer(("127.0.0.1", 0), Responder)
threading.Thread(target=web.serve_forever, daemon=True).start()
responder = f"http://ocsp_responder:{web.server_port}"
signed = "-CA ca.pem -CAkey ca.key -addext basicConstraints=CA:false"
issue("ca", "")
issue("server", f"{signed} -addext subjectAltName=DNS:localhost")
issue("good", f"{signed} -set_serial 16 -addext authorityInfoAccess=OCSP;URI:{responder}")
issue("revoked", f"{signed} -set_serial 17 -addext authorityInfoAccess=OCSP;URI:{responder}")
(folder / "index").write_text(
    "V\t491231000000Z\t\t10\tunknown\t/CN=good\nR\t491231000000Z\t200101000000Z\t11\tunknown\t/CN=revoked\n"
)
(folder / "hosts").write_text("127.0.0.1 localhost ocsp_responder my_proxy\n")
CONFIG = """listen: "127.0.0.1:@PORT@"
ocsp_cache: false
tls { cert_file: "@DIR@/server.pem", key_file: "@DIR@/server.key", ca_file: "@DIR@/ca.pem", verify: true, timeout: 20
      ocsp_peer { verify: true, ca_timeout: 10 } }
"""

for way, proxy in (("directly", ""), ("through a proxy", f"a:b@my_proxy:{web.server_port}")):
    (folder / "log").unlink(missing_ok=True)
    variables = {"NATRIUM_JAVA_OPTS": f"-Djdk.net.hosts.file={folder}/hosts", "HTTP_PROXY": proxy}
    with Server(CONFIG, folder=str(folder), env={**variables, "http_proxy": "", "NO_PROXY": "", "no_proxy": ""}) as server:
        asked.clear()
        check(f"{way}: a good client gets in", admits(server.port, "good"))
        check(f"{way}: a revoked one does not", not admits(server.port, "revoked"))
        seen = [(path.startswith(responder), login) for path, login in asked]
        check(f"{way}: both are asked for", seen == [(True, "Basic YTpi") if proxy else (False, "")] * 2, seen)

MAPPED = CONFIG.replace("verify: true, timeout", "verify_and_map: true, timeout").replace("verify: true, ca_", "verify: false, ca_")
(folder / "log").unlink()
HTTPS = free_port()
USERS = 'authorization { users: [{user: "CN=good"}] }\n'
with Server(f"{MAPPED}{USERS}https_port: {HTTPS}\nmonitoring {{ verify: true }}", folder=str(folder)):
    dashboard = HTTPSConnection("localhost", HTTPS, context=showing("good"), timeout=20)
    dashboard.request("GET", "/dashboard/client", headers={"Origin": f"https://localhost:{HTTPS}"})
    check("the dashboard is no way around verify_and_map", b"user from the certificate" in dashboard.getresponse().read())
done()
