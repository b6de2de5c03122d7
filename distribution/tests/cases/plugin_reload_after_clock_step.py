"""A step of the clock shortens no message's life, even if JetStream is reloaded afterwards. Needs cc."""
# case: gate=release seconds=10 cpu=8 needs=cc

from parity_lib import SECOND, Js, until
from peer import Clock, Server, check, done
from plugin_lib import ADMIN, CONFIG, USER

HOUR = 3600
clock = Clock()

with Server(CONFIG, env=clock.variables) as server:
    js, admin = Js(server, USER), Js(server, ADMIN)
    names = ("file", "memory")
    for name in names:
        js.stream(name, subjects=[name], storage=name, max_age=HOUR * SECOND, allow_msg_ttl=True)

    for steps, hours in enumerate((-5, 24, 48), 1):
        for name in names:
            assert "error" not in js.ask(name, "lives for max_age")
            assert "error" not in js.ask(name, "lives for its TTL", {"Nats-TTL": "30m"})
            assert "error" not in js.ask(name, "expires", {"Nats-TTL": "2s"})
        logged = len(server.log())
        clock.set_ahead(hours * HOUR)
        assert server.wait_for("The system clock has stepped", 30, logged)
        assert "error" not in admin.ask(f"$SYS.REQ.SERVER.{admin.info['server_id']}.PLUGIN.RELOAD", '{"id":"jetstream"}')
        for name in names:
            left = until(lambda name=name: js.state(name)["messages"], 2 * steps, 15)
            check(f"{name}: {hours} hours ahead, only the short TTL ends", left == 2 * steps, left)
done()
