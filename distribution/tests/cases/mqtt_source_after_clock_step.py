"""In a stream whose messages are dated ahead, an MQTT session starts at a sequence. It does not apply to the next stream of that name."""
# case: gate=release seconds=15 cpu=10 needs=cc

import json

from edge_lib import Mqtt
from parity_lib import Js
from peer import Clock, Server, check, done, free_port
from plugin_lib import ADMIN, CONFIG, HOME, USER


def connect(name):
    return Mqtt(port, name, clean=False, user="a")


def publish(name, text):
    assert "error" not in js.ask(name, text)


def expect(name, text):
    device = connect(name)
    got = [data for _, data, *_ in device.take(30, 1)]
    check(f"{name}: the session gets '{text}'", got == [text], got)
    assert device.ping()
    device.leave()


def recreate(name):
    for sid in js.post(f"$JS.API.STREAM.DELETE.{name}"), js.post(f"$JS.API.STREAM.CREATE.{name}", {"name": name}):
        assert "error" not in json.loads(js.take(sid)[0]["data"])


def control_plugin(action, **request):
    assert "error" not in admin.ask(f"$SYS.REQ.SERVER.{admin.info['server_id']}.PLUGIN.{action}", request)


clock, port = Clock(), free_port()
with Server(CONFIG + f'server_name: one, mqtt {{ listen: "127.0.0.1:{port}" }}', env=clock.variables) as server:
    js, admin = Js(server, USER), Js(server, ADMIN)
    names = ("kept", "at_once", "unseen", "after_a_copy", "undated", "undated_kept")
    for name in names:
        js.stream(name)
        for _ in range(3):
            publish(name, "before the subscription")
    clock.set_ahead(-3600)
    assert server.wait_for("The system clock has stepped", 30)
    for name in names:
        device = connect(name)
        assert device.sub(name, 1) == [1]
        device.leave()
    publish("after_a_copy", "copied")
    expect("after_a_copy", "copied")

    config = js.api("STREAM.INFO.$MQTT_msgs")["config"]
    assert [source["opt_start_seq"] for source in config["sources"]] == [4] * len(names), config
    for source in config["sources"]:
        if source["name"].startswith("undated"):  # as 0.5.0 has written it
            source.pop("opt_start_time", None)
    assert "error" not in js.api("STREAM.UPDATE.$MQTT_msgs", config)

    recreate("at_once")
    publish("at_once", "first")
    expect("at_once", "first")

    control_plugin("UNLOAD", id="mqtt")
    for name in ("unseen", "after_a_copy", "undated"):
        recreate(name)
    for name in names:
        publish(name, "next")
    control_plugin("LOAD", jar=next(HOME.glob("plugins/*-mqtt-*.jar")).name)
    for name in names:
        expect(name, "next")
done()
