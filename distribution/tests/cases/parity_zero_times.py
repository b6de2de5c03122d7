"""The first moment of the year 1 and of 1970 are times like any other."""
# case: gate=release seconds=10 cpu=8

from parity_lib import Js, single, status, until
from peer import check, done

with single() as server:
    js = Js(server)
    js.stream("S", subjects=["s.>"], allow_direct=True, allow_msg_schedules=True)
    js.ask("s.a", "x")
    for name, zero in (("one", "0001-01-01T00:00:00Z"), ("epoch", "1970-01-01T00:00:00Z")):
        made = js.consumer("S", name, deliver_policy="by_start_time", opt_start_time=zero)
        check(f"{name}: a consumer starts there", (made.get("num_pending"), made.get("config", {}).get("opt_start_time")) == (1, zero), made.get("error", ""))
        refused = js.consumer("S", name + "-all", opt_start_time=zero).get("error", {})
        check(f"{name}: another deliver policy contradicts it", refused.get("err_code") == 10094, refused)
        made = js.consumer("S", name + "-paused", pause_until=zero)
        check(f"{name}: a pause until then is over", not made.get("paused") and made["config"].get("pause_until") == zero, made["config"].get("pause_until"))
        found = js.api("STREAM.MSG.GET.S", {"start_time": zero})
        check(f"{name}: a get starts there", found.get("message", {}).get("seq") == 1, found.get("error", ""))
        found = js.take(js.post("$JS.API.DIRECT.GET.S", {"start_time": zero}))[0]
        check(f"{name}: a direct get starts there", found["data"] == b"x", status(found))
        found = js.take(js.post("$JS.API.DIRECT.GET.S", {"multi_last": ["s.>"], "up_to_time": zero}))[0]
        check(f"{name}: nothing is before it", status(found).startswith("404"), status(found))
        made = js.stream(name, mirror={"name": "S", "opt_start_time": zero})
        check(f"{name}: a mirror keeps it", made["config"]["mirror"].get("opt_start_time") == zero)
        check(f"{name}: and copies everything", until(lambda name=name: js.state(name)["messages"], 1) == 1)
    js.ask("s.timer", "x", {"Nats-Schedule": "@at 1970-01-01T00:00:00Z", "Nats-Schedule-Target": "s.out"})
    check("a schedule for 1970 fires", until(lambda: "message" in js.api("STREAM.MSG.GET.S", {"last_by_subj": "s.out"}), True))
done()
