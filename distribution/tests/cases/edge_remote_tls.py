"""A leaf node trusts the authorities of SSL_CERT_FILE and SSL_CERT_DIR, and sends a host name without dots as SNI. Needs openssl."""
# case: gate=release seconds=28 cpu=10 needs=openssl

import os
import shutil
import socket
import ssl
import tempfile

import peer
from edge_lib import certificates

folder = tempfile.mkdtemp()
certificates(folder)
os.mkdir(folder + "/authorities")
shutil.copy(folder + "/ca.crt", folder + "/authorities")
names = []
context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain(folder + "/server.crt", folder + "/server.key")
context.sni_callback = lambda _socket, name, _context: names.append(name)
for way, option, env in (("ca_file", f', ca_file: "{folder}/ca.crt"', {}),
                         ("SSL_CERT_FILE", "", {"SSL_CERT_FILE": folder + "/ca.crt"}),
                         ("SSL_CERT_DIR", "", {"SSL_CERT_DIR": folder + "/authorities"})):
    with socket.create_server(("127.0.0.1", 0)) as proxy, peer.Server(
            f'listen: "127.0.0.1:@PORT@"\nleafnodes {{ remotes: [{{ url: "wss://localhost:{proxy.getsockname()[1]}", '
            f'first_info_timeout: "20s", tls {{ timeout: 20{option} }} }}] }}', env=env):
        proxy.settimeout(20)
        try:
            with proxy.accept()[0] as plain:
                plain.settimeout(20)
                with context.wrap_socket(plain, server_side=True) as secure:
                    seen = secure.recv(13).decode()
        except OSError as failure:
            seen = str(failure)
        peer.check(f"trusted by {way}", seen == "GET /leafnode", seen)
peer.check("SNI", set(names) == {"localhost"}, names)
peer.done()
