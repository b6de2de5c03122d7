"""An encrypted server archives to SeaweedFS, backs the stream up, loses its plugin and then its disk, and is restored from the bucket."""
# case: gate=search seconds=61 cpu=33 needs=weed,curl

import base64
import os
import subprocess
import urllib.request

from archive_lib import HOME, SECRET, Gate, Seaweed, eventually, plugins
from cluster_lib import ACCOUNTS, Cluster, problem, sequences
from peer import check, done

COUNT, SIZE = 5000, 1000

jar = plugins()
bucket = Seaweed()
gate = Gate(bucket.port)
cluster = Cluster(accounts=ACCOUNTS % "enabled" + gate.config("1MB"), jetstream="key: first", names="a", start=False)


def start() -> None:
    cluster.launch("a", clustered=False)
    check("the server is healthy", cluster.healthy("a", 90))


def page(path: str) -> str:
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with opener.open(f"http://127.0.0.1:{cluster.places['a']['http']}/{path}") as answer:
        return str(answer.read().decode())


def store(*arguments: str, key: str = "first") -> str:
    variables = {**os.environ, "NATRIUM_STORE_KEY": key, "AWS_ACCESS_KEY_ID": "tester", "AWS_SECRET_ACCESS_KEY": SECRET}
    command = [str(HOME / "bin/natrium"), "store", *arguments, f"endpoint={gate.endpoint}", "bucket=bucket"]
    ended = subprocess.run(command, env=variables, capture_output=True, text=True, check=False)
    return ended.stdout + ended.stderr


def serves(sequence: int) -> bool:
    answer = js.api("STREAM.MSG.GET.S", {"seq": sequence})
    return base64.b64decode(answer.get("message", {}).get("data", "")) == b"x" * SIZE


start()
js = cluster.client()
js.stream("S", subjects=["s"], metadata={"natrium.archive": "cold", "natrium.local_age": "1s"})
check("the stream is filled", js.fill_stream("s", COUNT, SIZE) == COUNT)
check("and archived", eventually(lambda: js.state("S")["archive"]["local_bytes"] == 0), js.state("S")["archive"])
check("the bucket has only ciphertext", not any(b"xxxxxxxx" in bucket.curl("/" + name).stdout for name in bucket.names() if "chunk" in name))
check("metrics show it", eventually(lambda: "archive_remote_bytes" in page("metrics")))
check("monitoring has no secret or endpoint", not any(text in page(path) for text in (SECRET, gate.endpoint[7:]) for path in ("varz", "pluginz")))

content = jar.read_bytes()
jar.unlink()
check("the plugin is unloaded", eventually(lambda: "not configured" in js.state("S")["archive"].get("error", "")))
check("a get fails then, and does not say 'not found'", problem(js.api("STREAM.MSG.GET.S", {"seq": 1})).startswith("10051"))
jar.with_suffix(".part").write_bytes(content)
jar.with_suffix(".part").rename(jar)
check("with the plugin it succeeds again", eventually(lambda: serves(1)))

backup = js.backup("S")
check("a backup has the archived messages", not problem(js.api("STREAM.DELETE.S")) and js.restore(backup)["state"]["messages"] == COUNT)
check("a message is erased", not problem(js.api("STREAM.MSG.DELETE.S", {"seq": 7})))
check("the manifest follows", eventually(lambda: f" {COUNT - 1} " in store("archived") and js.state("S")["archive"]["local_bytes"] == 0))

cluster.kill("a")
cluster.wipe("a")
directory = cluster.places["a"]["dir"] + "/store"
check("a restore needs the key", "the key does not fit" in store("restore", directory, key="wrong"))
objects = bucket.names()
printed = store("restore", directory)
check("the stream is restored", f"APP > S: {COUNT - 1} messages" in printed, printed)
start()
js = cluster.client()
js.consumer("S", "all", ack_policy="none")
got = sequences(js.fetch("S", "all", COUNT - 1, 60))
check("and read", got == [each for each in range(1, COUNT + 1) if each != 7] and serves(COUNT), len(got))
check("it is a copy", eventually(lambda: "another copy" in js.state("S")["archive"].get("error", "")), js.state("S")["archive"])
check("which takes publishes", js.put("s")["seq"] == COUNT + 1)
check("and has written nothing to the bucket", bucket.names() == objects)
check("it takes the archive over", eventually(lambda: js.api("STREAM.ARCHIVE.TAKEOVER.S").get("success")))
check("and goes on", eventually(lambda: js.state("S")["archive"]["local_bytes"] == 0))
check("the manifest has the new message", eventually(lambda: f" {COUNT + 1}  APP > S" in store("archived")))

cluster.kill("a")
cluster.wipe("a")
printed = store("restore", "--take-over", directory)
check("a restore can take over by itself", "took over APP > S" in printed, printed)
start()
js = cluster.client()
check("that stream goes on at once", js.put("s")["seq"] == COUNT + 2 and eventually(lambda: js.state("S")["archive"]["local_bytes"] == 0))
check("and has the old messages", serves(1) and serves(COUNT))
done()
