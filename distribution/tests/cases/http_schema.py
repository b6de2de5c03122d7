"""Schemathesis finds no server error, and no response that the description lacks. Needs nats, and "pip install schemathesis"."""
# case: gate=search seconds=158 cpu=89 needs=nats,schemathesis

import subprocess
from pathlib import Path

from http_lib import API, JETSTREAM, nats
from peer import Server, check, done

# No responders and a timeout are answers of /v1/request.
SETTINGS = """[[operations]]
include-operation-id = "request"
checks.not_a_server_error.expected-statuses = ["2xx", "4xx", 503, 504]
"""
# An event stream has no end, so only its head is read.
HOOKS = """
from requests.adapters import HTTPAdapter

build = HTTPAdapter.build_response

def head_only(adapter, request, raw):
    response = build(adapter, request, raw)
    if response.headers.get("Content-Type") == "text/event-stream":
        raw.close()
        response._content = b""
    return response

HTTPAdapter.build_response = head_only
"""
CHECKS = "not_a_server_error,status_code_conformance,content_type_conformance,response_schema_conformance,unsupported_method"

with Server(JETSTREAM + API) as server:
    nats(server.port, "stream", "add", "ORDERS", "--subjects", "orders.>", "--defaults")
    nats(server.port, "kv", "add", "shop")
    nats(server.port, "object", "add", "shop")
    Path(server.dir, "hooks.py").write_text(HOOKS)
    for what, names in (("any names", ""), ("existing names", '[parameters]\n"path.stream" = "ORDERS"\n"path.bucket" = "shop"\n')):
        Path(server.dir, "schemathesis.toml").write_text('hooks = "hooks"\n' + names + SETTINGS)
        command = ["schemathesis", "run", f"http://127.0.0.1:{server.ws}/v1/openapi.json", "--checks", CHECKS, "--seed", "1", "--max-examples", "50",
                   "--phases", "examples,coverage,fuzzing", "--suppress-health-check", "all"]
        check(f"it finds nothing with {what}", subprocess.run(command, cwd=server.dir, check=False).returncode == 0)
    check("no exception is logged", "Exception" not in server.log())
done()
