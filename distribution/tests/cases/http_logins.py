"""Bearer JWTs, OIDC tokens, revocations, quotas and the login throttle hold for HTTP requests. Needs curl."""
# case: gate=always seconds=11 cpu=9 needs=curl

import time
from concurrent.futures import ThreadPoolExecutor

from http_lib import API, curl, events, next_data
from identity_lib import BASE, Provider
from operator_lib import FULL, Realm, ago, user
from peer import Key, Server, check, done


def publish(server, token, subject="a"):
    return curl(server.ws, "publish/" + subject, "-d", "x", "--oauth2-bearer", token)[0]


realm, account, key = Realm(), Key("A"), Key("U")
with Server(realm.config(FULL, [realm.account(account, top=ago(60))], more=API)) as server:
    token = user(account, key=key, pub={"deny": ["secret"]})
    check("a bearer JWT is let in", publish(server, token) == 204)
    check("also as a password", curl(server.ws, "publish/a", "-d", "x", "-u", "any:" + token)[0] == 204)
    check("its permissions hold", publish(server, token, "secret") == 403)
    check("a JWT that needs a signature is refused", publish(server, account.user(Key("U"), "signs")) == 401)
    check("source networks hold", publish(server, user(account, src=["192.0.2.0/24"])) == 401)
    check("connection types hold", publish(server, user(account, allowed_connection_types=["MQTT"])) == 401)
    reader = events(server.ws, "subscribe/a?access_token=" + token)
    assert realm.push(server, realm.account(account, revocations={key.public: int(time.time())})) == "jwt updated"
    check("a revocation ends an event stream", '"status":401' in next_data(reader) and reader.wait(30) == 0)
    check("and the cached login", publish(server, token) == 401)
    check("no token is logged", token not in server.log())
check("a shutdown does not wait for the listener", "did not finish draining" not in server.log())

provider = Provider()
QUOTAS = 'plugins { quotas { slow_for: "0s", limits: [{ user: "*", bytes_per_second: 1 }] }\n'
with Server(BASE + API + "failed_login_rate_limit: 1\n" + provider.block().replace("plugins {", QUOTAS)) as server:
    token = provider.token()
    check("an OIDC token is let in", curl(server.ws, "publish/a", "-d", "x" * 1000, "--oauth2-bearer", token)[0] == 204)
    status, body = curl(server.ws, "request/a", "-d", "x", "--oauth2-bearer", token)
    check("a quota refuses with 403", status == 403 and b"quota exceeded" in body, body)
    check("an expired token is refused", publish(server, provider.token(seconds=-3600)) == 401)

    def guess(number):
        start = time.monotonic()
        return publish(server, f"guess{number}"), time.monotonic() - start

    with ThreadPoolExecutor(8) as pool:
        guesses = list(pool.map(guess, range(40)))
    check("guesses are refused", {status for status, _ in guesses} == {401}, {status for status, _ in guesses})
    check("and slowed", sum(seconds >= 0.5 for _, seconds in guesses) >= 8)
done()
