"""/varz shows the algorithms and the limit of CONNECT, also after a reload, and /healthz reports an expired operator on request."""
# case: gate=release seconds=18 cpu=3

import json
import time
from typing import Any

from parity_lib import until
from peer import Key, Server, check, done
from rig import http_get


def get(server: Server, path: str) -> Any:
    status, text = http_get(server.ws, "/" + path, 10)
    return json.loads(text) if status == 200 else {**json.loads(text), "code": status}


def shown(server: Server) -> list[Any]:
    return [get(server, "varz").get(field) for field in ("max_connect_line", "allowed_algorithms", "key_algorithms")]


root, expiry = Key("O"), int(time.time()) + 15
operator = root.issue("operator", root, "operator", {"exp": expiry})
config = f'listen: "127.0.0.1:@PORT@"\nhttp: "127.0.0.1:@WS@"\noperator: "{operator}"\nresolver: MEMORY\n'
with Server(config) as server:
    check("the operator is valid", get(server, "healthz?operators-valid=true")["status"] == "ok")
    check("the defaults", (seen := shown(server)) == [65536, None, ["ed25519"]], seen)
    server.write("server.conf", config + 'max_connect_line: 9000\nallowed_algorithms: ["ED25519", "ML-DSA-44"]\n')
    assert server.reload()
    check("the reloaded values", (seen := shown(server)) == [9000, ["ed25519", "ML-DSA-44", "ed25519-nkey"], ["ed25519"]], seen)
    check("503 once it has expired", until(lambda: get(server, "healthz?operators-valid=true").get("code"), 503, 20) == 503)
    error = get(server, "healthz?operators-valid=true").get("error")
    check("with its key and time", error == time.strftime(f'trusted operator "{root.public}" JWT expired at %Y-%m-%dT%H:%M:%SZ', time.gmtime(expiry)), error)
    check("only on request", get(server, "healthz")["status"] == "ok")
done()
