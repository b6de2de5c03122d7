"""OIDC, S3 with STS, OpenTelemetry, OCSP and the URL resolver treat proxy, ca_file and SSL_CERT_FILE alike. Needs openssl."""
# case: gate=release seconds=10 cpu=8 needs=openssl

import base64
import shutil
import socket
import ssl
import subprocess
import sys
import tempfile
import threading
from contextlib import closing, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from archive_lib import eventually
from peer import Client, Key, Server, check, done
from rig import http_get

PASSWORD = "never-in-a-log"
FEATURES = {"oidc", "s3", "sts", "otel", "ocsp"}
folder = Path(tempfile.mkdtemp(prefix="case-"))
reached: set[str] = set()


def issue(name: str, more: str) -> None:
    key = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
    command = f"openssl req -x509 {key} -days 2 -subj /CN={name} -keyout {name}.key -out {name}.pem {more}"
    subprocess.run(command.split(), cwd=folder, capture_output=True, check=True)


class Site(BaseHTTPRequestHandler):
    """Notes the first segment of each path, which names the feature."""

    def serve(self) -> None:
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        reached.add(self.path.split("/")[1])
        self.send_response(200)
        self.send_header("Content-Length", "0")
        self.end_headers()

    do_GET = do_PUT = do_POST = do_DELETE = serve

    def log_message(self, *_: object) -> None:
        pass


class Proxy(Site):
    """Demands a password, and is itself the site at the end of each tunnel."""

    def do_CONNECT(self) -> None:
        is_known = self.headers.get("Proxy-Authorization") == "Basic " + base64.b64encode(f"me:{PASSWORD}".encode()).decode()
        self.send_response(200 if is_known else 407)
        self.send_header("Proxy-Authenticate", 'Basic realm="proxy"')
        self.end_headers()
        if is_known:
            with suppress(OSError), site_tls.wrap_socket(self.connection, server_side=True) as tunnel:
                Site(tunnel, self.client_address, self.server)


closed = socket.socket()  # bound but not listening, so that a direct connection is refused
closed.bind(("127.0.0.1", 0))
SITE = f"https://site.test:{closed.getsockname()[1]}"
issue("ca", "")
issue("site", "-CA ca.pem -CAkey ca.key -addext basicConstraints=CA:false -addext subjectAltName=DNS:site.test,DNS:localhost"
              f" -addext authorityInfoAccess=OCSP;URI:{SITE}/ocsp")
site_tls, client_tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
client_tls.load_verify_locations(folder / "ca.pem")
for context in (site_tls, client_tls):
    context.load_cert_chain(folder / "site.pem", folder / "site.key")
proxy = ThreadingHTTPServer(("127.0.0.1", 0), Proxy)
threading.Thread(target=proxy.serve_forever, daemon=True).start()
PROXY = f"http://me:{PASSWORD}@my_proxy:{proxy.server_port}"
EXPLICIT = f'proxy: "{PROXY}", ca_file: "{folder}/ca.pem"'

(folder / "hosts").write_text("127.0.0.1 localhost site.test my_proxy\n")
(folder / "token").write_text("token")
(folder / "plugins").mkdir()
for jar in Path(sys.argv[1]).resolve().parent.parent.glob("*plugins/*"):
    shutil.copy(jar, folder / "plugins")
VARIABLES = {"NATRIUM_JAVA_OPTS": f"-Xmx256m -Djdk.net.hosts.file={folder}/hosts -Dnatrium.plugins={folder}/plugins",
             **dict.fromkeys(("HTTP_PROXY", "http_proxy", "https_proxy", "ALL_PROXY", "all_proxy", "NO_PROXY", "no_proxy", "SSL_CERT_DIR"), ""),
             "HTTPS_PROXY": PROXY}
TRUSTING = {**VARIABLES, "SSL_CERT_FILE": f"{folder}/ca.pem"}


def config(options: str) -> str:
    return f"""listen: "127.0.0.1:@PORT@", http: "127.0.0.1:@WS@", debug: true
jetstream {{ store_dir: "@DIR@/store" }}
accounts {{ APP {{ jetstream: enabled, users: [{{user: app, password: app}}] }} }}
tls {{ cert_file: "{folder}/site.pem", key_file: "{folder}/site.key", ca_file: "{folder}/ca.pem", verify: true, timeout: 30
      ocsp_peer {{ verify: true, warn_only: true, ca_timeout: 20 }} }}
ocsp_cache: false
ocsp {{ {options or "proxy: none"} }}
plugins {{
  auth-oidc {{ issuers: [{{ issuer: "{SITE}/oidc", audience: nats, algorithms: [ES256], rules: [{{account: APP}}], {options} }}] }}
  opentelemetry {{ endpoint: "{SITE}/otel", {options} }}
  store-s3 {{ archives {{
    keys {{ endpoint: "{SITE}/s3", bucket: cold, accounts: "*", upload_delay: "100ms", access_key: a, secret_key: b, {options} }}
    role {{ endpoint: "{SITE}/s3", bucket: warm, accounts: "*", upload_delay: "100ms", credentials: web_identity
           sts_endpoint: "{SITE}/sts", role_arn: role, token_file: "{folder}/token", {options} }}
  }} }}
}}
"""


def resolver(options: str) -> str:
    return f'listen: "127.0.0.1:@PORT@"\ntrusted: {Key("O").public}\nresolver {{ type: URL, url: "{SITE}/resolver", {options} }}\n'


def use(running: Server) -> None:
    with closing(Client(running.port, {"user": "app", "pass": "app"}, tls=client_tls, timeout=40)) as client:
        client.sub("reply", 1)
        for name in ("keys", "role"):
            stream = f'{{"name": "{name}", "metadata": {{"natrium.archive": "{name}", "natrium.local_bytes": "0"}}}}'
            client.pub(f"$JS.API.STREAM.CREATE.{name}", stream, "reply")
            client.next()
            client.pub(name, "hello", headers={"traceparent": f"00-{'1' * 32}-{'2' * 16}-01"})
        client.flush()


def page(running: Server, path: str) -> str:
    return http_get(running.ws, path, 20)[1]


def names_variable(running: Server, words: str) -> bool:
    return eventually(lambda: any(words in line and "HTTPS_PROXY is set but not used" in line for line in running.log().splitlines()), 30)


with Server(config(""), env=VARIABLES) as server:
    use(server)
    for feature in ("OIDC", "OpenTelemetry", "OCSP", "assume its role", "request to archive"):
        check(f"{feature}: the error names the unused variable", names_variable(server, feature))
    check("nothing is rerouted", not reached, reached)
    server.write("server.conf", config(EXPLICIT))
    server.reload()
    use(server)
    check("a reload applies proxy and ca_file", eventually(lambda: reached == FEATURES, 60), reached)
    pages = "".join(page(server, path) for path in ("/varz", "/pluginz", "/jsz?streams=true", "/healthz?archives=true"))
    check("the password is in no log or page", PASSWORD not in server.log() + pages)

reached.clear()
with Server(config("proxy: environment"), env=TRUSTING) as server:
    use(server)
    check("HTTPS_PROXY and SSL_CERT_FILE work", eventually(lambda: reached == FEATURES, 60), reached)

with Server(resolver(""), env=VARIABLES, ready=False) as server:
    check("resolver: the error names the unused variable", names_variable(server, "could not fetch"))
for way, keys, variables in (("options", EXPLICIT, VARIABLES), ("variables", "proxy: environment", TRUSTING)):
    reached.clear()
    with Server(resolver(keys), env=variables) as server:
        check(f"resolver: the {way} work", "resolver" in reached and PASSWORD not in server.log())
done()
