"""Behind nginx, curl and the CLI exchange data on each route, and a browser's EventSource misses nothing through kills and a reload.

Needs curl, nats, nginx and chromium.
"""
# case: gate=release seconds=97 cpu=36 needs=curl,nats,nginx,chromium

import json
import os
import random
import signal
import subprocess
import sys
import tempfile
from contextlib import ExitStack, suppress
from pathlib import Path

from http_lib import curl, events, nats, nats_command, next_data
from peer import check, done
from rig import eventually as until

# isort: split
from cluster_rig import Cluster, lasting_port

work, front, pages, api = Path(tempfile.mkdtemp()), lasting_port(), lasting_port(), lasting_port()
(work / "nginx.conf").write_text(f"""daemon off; master_process off; pid pid; events {{}}
http {{
  access_log off; log_format query $args;
  {" ".join(f"{kind}_temp_path temp;" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))}
  upstream api {{ server 127.0.0.1:{api}; keepalive 2; }}
  server {{ listen 127.0.0.1:{front}; location /v1/ {{
    proxy_pass http://api; proxy_http_version 1.1; proxy_set_header Connection ""; proxy_request_buffering off; client_max_body_size 0; }} }}
  server {{ listen 127.0.0.1:{pages}; root .; location /seen {{ access_log seen query; return 204; }} }}
}}""")
(work / "index.html").write_text(f"""<script>
let told = Promise.resolve();
new EventSource("http://127.0.0.1:{front}/v1/streams/S").onmessage = event => told = told.then(() => fetch("/seen?" + parseInt(event.lastEventId)));
</script><iframe src="http://localhost:{pages}/stranger.html"></iframe>""")
(work / "stranger.html").write_text(
    f"""<script>fetch("http://127.0.0.1:{front}/v1/kv/b/k").catch(() => fetch("http://127.0.0.1:{front}/v1/streams/S/s.stranger",
    {{method: "POST", mode: "no-cors"}})).catch(() => null).then(() => fetch("/seen?stranger"))</script>""")


class WithApi(Cluster):
    def routing(self, name):
        block = f'http_api {{ listen: "127.0.0.1:{api}", allowed_origins: ["http://127.0.0.1:{pages}"] }}\n'
        return super().routing(name) + (block if name == "a" else "")


def background(command):
    process = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, start_new_session=True)

    def kill():
        with suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)

    stack.callback(kill)
    return process


def seen():
    return (work / "seen").read_text().split()


def store_and_follow(what, last):
    for number in range(last - 9, last + 1):
        assert until(lambda number=number: curl(front, "streams/S/s.a", "-d", str(number), "-H", f"Idempotency-Key: {number}")[0] == 200)
    until(lambda: str(last) in seen())
    check(f"the browser has each event once {what}", [int(each) for each in seen() if each.isdigit()] == list(range(1, last + 1)), seen()[-3:])


with ExitStack() as stack:
    cluster = WithApi(sys.argv[1], "abc", accounts='accounts { "$SYS" { users: [{user: sys, password: sys}] } }')
    stack.callback(cluster.end)
    background(["nginx", "-p", str(work), "-c", "nginx.conf", "-e", "errors"])
    cluster.start("a", "b", "c")
    port = cluster.places["a"]["port"]
    nats(port, "stream", "add", "S", "--subjects", "s.>", "--replicas", "3", "--defaults")
    nats(port, "kv", "add", "b", "--replicas", "3")
    nats(port, "object", "add", "o", "--replicas", "3")

    subscriber = background(nats_command(port, "sub", "in", "--count", "1", "--raw"))
    assert until(lambda: curl(front, "publish/in", "-d", "hello")[0] == 204 and subscriber.poll() is not None)
    check("publish", subscriber.stdout.read().strip() == b"hello")
    background(nats_command(port, "reply", "echo", "--echo"))
    check("request", until(lambda: curl(front, "request/echo", "-d", "hi") == (200, b"hi")))
    reader = events(front, "subscribe/out.*")
    asking = background(nats_command(port, "request", "out.a", "ping", "--raw"))
    event = json.loads(next_data(reader)[5:])
    curl(front, "publish/" + event["reply"], "-d", "pong")
    check("subscribe, and a reply to the CLI", event["data"] == "ping" and asking.stdout.read().strip() == b"pong")
    reader.kill()

    curl(front, "kv/b/k", "-X", "PUT", "-d", "one")
    check("a key to the CLI", nats(port, "kv", "get", "b", "k", "--raw") == b"one")
    nats(port, "kv", "put", "b", "k", "two")
    check("a key from the CLI", curl(front, "kv/b/k") == (200, b"two"))
    check("a deleted key", curl(front, "kv/b/k", "-X", "DELETE")[0] == 204 and b"DELETE" in nats(port, "kv", "history", "b", "k"))
    content = random.Random(1).randbytes(3_000_000)
    curl(front, "objects/o/caf%C3%A9", "-T", "-", data=content)
    nats(port, "object", "get", "o", "café", "--output", str(work / "copy"))
    check("an object to the CLI", (work / "copy").read_bytes() == content)
    nats(port, "object", "put", "o", "--name", "back", "--force", data=content[::-1])
    check("an object from the CLI", curl(front, "objects/o/back") == (200, content[::-1]))
    check("a deleted object", curl(front, "objects/o/back", "-X", "DELETE")[0] == 204 and b"back" not in nats(port, "object", "ls", "o"))

    background([os.environ.get("NATRIUM_CHROMIUM", "chromium"), "--headless", "--no-sandbox", "--no-proxy-server", "--disable-background-networking",
                "--remote-debugging-port=0", f"--user-data-dir={work}/profile", f"http://127.0.0.1:{pages}/"])
    check("another page has tried to store", until(lambda: "stranger" in seen()))
    nats(port, "pub", "-J", "s.a", "1", "-H", "Nats-Msg-Id:1")
    store_and_follow("at first", 10)
    check("a stored message to the CLI, and none of the other page", json.loads(nats(port, "stream", "get", "S", "2", "--json"))["data"] == "Mg==")
    for victim, last in (("b", 20), ("c", 30)):
        nats(port, "request", "$JS.API.STREAM.LEADER.STEPDOWN.S", json.dumps({"placement": {"preferred": victim}}))
        assert until(lambda victim=victim: json.loads(nats(port, "request", "$JS.API.STREAM.INFO.S", "{}", "--raw")).get("cluster", {}).get("leader") == victim)
        cluster.kill(victim)
        store_and_follow(f"after the leader {victim} is killed", last)
        cluster.start(victim)
    subject = f"$SYS.REQ.SERVER.{cluster.http('a', '/varz')['server_id']}.PLUGIN.RELOAD"
    answer = nats(port, "request", subject, '{"id":"http"}', "--raw", "--user", "sys", "--password", "sys")
    check("the plugin reloads", "error" not in json.loads(answer) and cluster.running["a"].log().count("Listening for HTTP API") == 2)
    store_and_follow("after a reload of the plugin", 40)
    check("no request has failed", "HTTP request failed" not in cluster.running["a"].log())
done()
