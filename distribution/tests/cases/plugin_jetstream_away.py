"""MQTT devices and HTTP readers carry on through a reload of jetstream that outlasts their timeouts, and through its failure and removal."""
# case: gate=release seconds=30 cpu=14 needs=javac,curl

import os
import subprocess
import tempfile
from typing import Any

from cluster_lib import Worker, port, problem
from edge_lib import Mqtt
from http_lib import curl, curl_command, events, next_data
from peer import Server, check, done
from plugin_lib import ADMIN, CONFIG, HOME, SABOTEUR, USER, build, fail, page
from rig import eventually

SLOW = """
import io.natrium.spi.plugin.*;

/** Stops between the drain and the stop of jetstream, the first time slowly. */
public final class Slow implements ServerPlugin {
  private long millis = 8000;
  public void declare(Declaration declaration) { declaration.uses(io.natrium.spi.link.LeaderHandover.class, true); }
  public void start(PluginContext context) {}
  public void stop() {
    org.slf4j.LoggerFactory.getLogger(Slow.class).info("Slow stops");
    try { Thread.sleep(millis); } catch (InterruptedException e) { throw new IllegalStateException(e); }
    millis = 0;
  }
}
"""
LOGIN = ("-u", "a:a")


def device(name: str, **options: Any) -> Mqtt:
    return Mqtt(mqtt, name, user="a", will=("wills", name, 0, False), patience=40, **options)


def check_traffic(word: str) -> None:
    """The publisher has sent the word."""
    check(f"{word}: the publish is acknowledged", publisher.until(4) is not None)
    for subscriber in subscribers:
        got = [each[1] for each in subscriber.take(30, 1)]
        check(f"{word}: a device gets it", got == [word] and subscriber.ping(), got)
    app.put("S", word)
    check(f"{word}: the reader of a stream goes on", word in next_data(reader))
    late = device("")
    late.sub("t")
    check(f"{word}: a new device gets it as retained", [each[1] for each in late.take(30, 1)] == [word])
    late.leave()


plugins, mqtt, api, content = tempfile.mkdtemp(), port(), port(), os.urandom(16 << 20)
build(plugins, "Slow", SLOW)
build(plugins, "Saboteur", SABOTEUR)
config = CONFIG + f'server_name: one, mqtt {{ listen: "127.0.0.1:{mqtt}" }}, http_api {{ listen: "127.0.0.1:{api}" }}'
with Server(config, args=["--plugins_dir", plugins]) as server:
    app, admin = Worker(server, USER), Worker(server, ADMIN)
    control, wills = f"$SYS.REQ.SERVER.{admin.info['server_id']}.PLUGIN.", app.listen("wills")
    app.stream("S")
    app.stream("KV_K", subjects=["$KV.K.>"], allow_direct=True)
    app.put("$KV.K.key", "value")
    app.stream("OBJ_O", subjects=["$O.O.>"], allow_rollup_hdrs=True)
    assert curl(api, "objects/O/file", *LOGIN, "-T", "-", data=content)[0] < 300
    publisher, changing, *subscribers = device("publisher"), device("changing", clean=False), device("session", clean=False), device("member", version=5)
    subscribers[0].sub("t", 1)
    subscribers[1].sub("$share/group/t", 1)
    reader = events(api, "streams/S", *LOGIN)
    download = subprocess.Popen(curl_command(api, "objects/O/file", *LOGIN), stdout=subprocess.PIPE)
    beginning = download.stdout.read(1)

    reloaded = admin.post(control + "RELOAD", "jetstream")
    assert server.wait_for("Slow stops", 60)
    check("the server is healthy in the pause", page(server, "/healthz")[0] == page(server, "/readyz")[0] == 200)
    publisher.pub("t", "reloaded", 1, retain=True, wait=False)
    changing.send(0x82, b"\0\1\0\1u\1")
    key = subprocess.Popen(curl_command(api, "kv/K/key", *LOGIN), stdout=subprocess.PIPE)
    check("a download ends whole", beginning + download.stdout.read() == content)
    check("a get of a key waits", (value := key.communicate()[0]) == b"value", value)
    check("a subscription is stored", changing.until(9) == b"\0\1\1")
    assert admin.take(reloaded, 1, 60)
    check_traffic("reloaded")

    saboteur = fail(server, "jetstream")
    assert server.wait_for("Plugin jetstream restarted", 60)
    publisher.pub("t", "restarted", 1, retain=True, wait=False)
    check_traffic("restarted")

    assert not problem(admin.ask(control + "UNLOAD", "jetstream", None, 60))
    publisher.pub("u", "live")
    check("QoS 0 works without jetstream", [each[1] for each in changing.take(30, 1)] == ["live"])
    check("the server is not healthy", page(server, "/healthz")[0] == 503)
    check("a session cannot begin", device("refused", clean=False).code != 0)
    assert not problem(admin.ask(control + "LOAD", next(HOME.glob("plugins/*jetstream*.jar")).name, None, 60))
    publisher.pub("t", "installed", 1, retain=True, wait=False)
    check_traffic("installed")
    check("it is healthy again", eventually(lambda: page(server, "/healthz")[0] == 200, 30))
    check("no will was published", not (seen := app.take(wills, 1, 0.1)), seen)
    reader.kill()
done()
