"""What the cases http_* share: curl, the CLI, and the plugin's configuration. Not a case."""

import os
import subprocess

os.environ["NATRIUM_PLUGINS"] = "http,auth-oidc,quotas"
API = 'http_api { listen: "127.0.0.1:@WS@" }\n'
JETSTREAM = 'listen: "127.0.0.1:@PORT@", jetstream { store_dir: "@DIR@/store" }\n'
CLI = os.environ.get("NATS_CLI", "nats")


def curl_command(port, path, *options):
    return ["curl", "--noproxy", "*", "--max-time", "240", "-sSN", f"http://127.0.0.1:{port}/v1/{path}", *options]


def curl(port, path, *options, data=None):
    """The status and the body."""
    out = subprocess.run(curl_command(port, path, "-w", "%{http_code}", *options), input=data, stdout=subprocess.PIPE, check=False).stdout
    return int(out[-3:]), out[:-3]


def events(port, path, *options):
    """A curl whose event stream has begun."""
    reader = subprocess.Popen(curl_command(port, path, *options), stdout=subprocess.PIPE, text=True)
    first = reader.stdout.readline()
    assert first.startswith("retry:"), first
    return reader


def next_data(reader):
    return next((line for line in reader.stdout if line.startswith("data:")), "")


def nats_command(port, *words):
    return [CLI, "--no-context", "--timeout", "30s", "-s", f"127.0.0.1:{port}", *words]


def nats(port, *words, data=None):
    return subprocess.run(nats_command(port, *words), input=data, capture_output=True, check=True, timeout=120).stdout
