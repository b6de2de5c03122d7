"""Logins over NATS, MQTT and leaf nodes: an outage, connection types, expiry, an old password, and a token as the user name."""
# case: gate=always seconds=15 cpu=12

import json
from collections import Counter

from edge_lib import Mqtt, client
from identity_lib import Provider, answer, answers, with_oidc
from parity_lib import until
from peer import Server, check, done, free_port
from rig import http_text

HTTP, LEAF = free_port(), free_port()
CONFIG = f"""listen: "127.0.0.1:@PORT@", http: "127.0.0.1:{HTTP}", server_name: broker
debug: true, trace: true, trace_verbose: true, log_rate_limit: 0
authorization {{ timeout: 20 }}
jetstream {{ store_dir: "@DIR@/store" }}
mqtt {{ listen: "127.0.0.1:@WS@" }}
leafnodes {{ listen: "127.0.0.1:{LEAF}", authorization {{ timeout: 20 }} }}
accounts {{
  APP {{ jetstream: enabled, users: [{{ user: fleet, password: new }}] }}
  SYS {{ users: [{{ user: sys, password: sys }}] }}
}}
system_account: SYS
"""
VIOLATION, NOT_AUTHORIZED = "Authorization Violation", 0x87
provider = Provider()
provider.down = True
token = provider.token()


def mqtt_codes(password: str, user: str = "any") -> list[int]:
    return [Mqtt(server.ws, version=version, user=user, password=password).code for version in (4, 5)]


def page(path: str) -> str:
    return http_text(HTTP, "/" + path, 20)


with with_oidc(CONFIG + provider.block("{ account: APP, allowed_connection_types: [STANDARD, MQTT] }", 'min_refresh_interval: "1s"')) as server:
    system = client(server, "sys")
    system.sub("$SYS.>", 1)
    system.flush()
    check("an outage closes clients and leaf nodes", (seen := [answer(port, token) for port in (server.port, LEAF)]) == ["closed"] * 2, seen)
    check("and makes MQTT unavailable", (seen := mqtt_codes(token)) == [3, 0x88], seen)
    check("without an event", "AUTH.ERR" not in str(system.within(0.3)))
    check("monitoring has the reason", "Authentication Unavailable" in page("connz?state=closed"))
    wrong = [{}, {"auth_token": provider.token(seconds=-5)}, {"auth_token": provider.token(aud="other")}]
    check("missing, expired and wrong tokens still get the error", (seen := answers(server.port, wrong)) == [VIOLATION] * 3, seen)
    check("in MQTT too", (seen := mqtt_codes(provider.token(seconds=-5))) == [5, NOT_AUTHORIZED], seen)

    provider.down = False
    check("the token works afterwards", until(lambda: answer(server.port, token), "ok", 30) == "ok" and mqtt_codes(token) == [0, 0])
    check("but not for a leaf node", answer(LEAF, token) == VIOLATION and server.wait_for("connection type LEAFNODE"))
    expiring = Mqtt(server.ws, version=5, user="any", password=provider.token(seconds=4))

    admitted = client(server, auth_token=token)
    admitted.hello({"user": token, "pass": token})
    admitted.flush()
    for port in (server.port, LEAF):
        answers(port, [{"user": token}, {"user": "Bearer " + token, "pass": "x"}, {"nkey": token}, {"user": token, "verbose": 7}])
    check("MQTT takes the token as a password only", mqtt_codes("x", token) + mqtt_codes(token, token) == [5, NOT_AUTHORIZED, 0, 0])
    shown = {"the events": str(system.within(0.5)), "connz": page("connz?state=all&auth=1"), "the log": server.log()}
    for place, text in shown.items():
        check(f"a token as the user name is masked in {place}", "[REDACTED]" in text and not any(part in text for part in token.split(".")[1:]))
    check("and absent from the metrics", token.split(".")[2] not in page("metrics"))
    check("MQTT 5 gets a DISCONNECT at expiry", (seen := expiring.until(14)) and seen[0] == NOT_AUTHORIZED, seen)

    stale = Counter(said for _ in range(16) for said in answers(server.port, [{"user": "fleet", "pass": "old"}] * 5))
    check("five devices with an old password get the error", stale == {VIOLATION: 80}, json.dumps(stale))
    fresh = Counter(answers(server.port, [{"user": "fleet", "pass": "new"}] * 300))
    check("and 300 with the new one get in", fresh == {"ok": 300}, json.dumps(fresh))

    device = Mqtt(server.ws, version=5, user="any", password=token)
    provider.keys.clear()
    server.reload()
    check("MQTT 5 gets a DISCONNECT when its key is withdrawn", (seen := device.until(14)) and seen[0] == NOT_AUTHORIZED, seen)

with Server(CONFIG[:CONFIG.index("accounts")].replace("authorization {", "authorization { token: sh4red,", 1)) as server:
    for port in (server.port, LEAF):
        check("the server's own token is no user name", answers(port, [{"user": "sh4red"}]) == [VIOLATION])
        answers(port, [{"user": "sh4red", "auth_token": "sh4red", "name": "both"}])
    check("nor in MQTT", mqtt_codes("x", "sh4red") + mqtt_codes("sh4red", "sh4red") == [5, NOT_AUTHORIZED, 0, 0])
    for place, text in {"connz": page("connz?state=all&auth=1"), "the log": server.log()}.items():
        check(f"and is masked in {place}", "[REDACTED]" in text and "sh4red" not in text, [line for line in text.splitlines() if "sh4red" in line])
done()
