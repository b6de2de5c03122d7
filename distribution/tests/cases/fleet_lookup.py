"""Any server of a cluster finds and deletes a session. Without a quorum, a lookup says so and holds up no other page."""
# case: gate=release seconds=30 cpu=25

import signal
import time

from fleet_lib import Brokers, connect
from parity_lib import until
from peer import check, done

DELETE = "$MQTT.API.SESSION.DELETE"
brokers = Brokers()


def states(server, name):
    found = brokers.http(server, "/mqttz?client_id=" + name)
    return found.get("errors") or [(each["state"], each.get("connection", {}).get("server")) for each in found["sessions"]]


def expect(what, server, name, wanted):
    seen = until(lambda: states(server, name), wanted, 15)
    check(what, seen == wanted, seen)


admin = brokers.client("c")
expect("an unknown ID has no session", "b", "nobody", [])
check("the lookup creates no stream", admin.api("STREAM.NAMES")["total"] == 0)
brokers.lead_all("a")
clean, kept = connect(brokers.mqtt("a"), "clean"), connect(brokers.mqtt("a"), "kept", clean=False)
kept.sub("commands", 1)
kept.leave()
for server in "abc":
    expect(f"{server} finds the clean session", server, "clean", [("connected", "a")])
    expect(f"{server} finds the absent one", server, "kept", [("absent", None)])
answers = [each["data"] for each in admin.take(admin.post(DELETE, {"client_id": "clean"}), 2, 3)]
check("another server deletes the clean one, with one answer", answers == [b'{"success":true}'], answers)
check("its connection is closed", not clean.ping())
flood = [admin.post(DELETE, {"client_id": f"nobody-{number}"}) for number in range(300)]
check("each of many deletions is answered", all(admin.take(inbox, 1, 20) for inbox in flood))

system = brokers.client("c", "sys")
own = f"$SYS.REQ.SERVER.{system.info['server_id']}."
for server in "ab":
    brokers.running[server].process.send_signal(signal.SIGSTOP)
try:
    began = time.time()
    for _ in range(20):
        system.post(own + "MQTTZ", {"client_id": "kept"})
    check("20 lookups without a leader hardly delay VARZ", "data" in system.ask(own + "VARZ") and time.time() - began < 4, f"{time.time() - began:.1f} s")
    seen = states("c", "kept")
    check("a lookup names what it could not read", any("sessions of account APP" in each for each in seen), seen)
finally:
    for server in "ab":
        brokers.running[server].process.send_signal(signal.SIGCONT)
expect("the session is found again", "c", "kept", [("absent", None)])
done()
