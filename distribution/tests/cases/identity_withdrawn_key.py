"""A key that is taken out of key_file is no longer trusted after a reload. Nor is the last key that a provider withdraws."""
# case: gate=always seconds=10 cpu=4

import json
import time

from identity_lib import BASE, Provider, SigningKey, answer, with_oidc
from peer import Client, check, done

provider = Provider()
leaked, kept = provider.keys[0], SigningKey("second")


def key_set(*keys: SigningKey) -> str:
    return json.dumps({"keys": [key.jwk for key in keys]})


with with_oidc(BASE + provider.block(more='key_file: "@DIR@/keys.json"'), files={"keys.json": key_set(leaked, kept)}) as server:
    client = Client(server.port, {"auth_token": provider.token(leaked)}, timeout=20)
    client.flush()
    server.write("keys.json", key_set(kept))
    check("the reload succeeds", server.reload())
    time.sleep(2)
    check("the removed key admits nobody", (seen := answer(server.port, provider.token(leaked))) != "ok", seen)
    check("its client is closed", (seen := client.within(2)) != [], seen or "still connected")
    check("the other key does", answer(server.port, provider.token(kept)) == "ok")

with with_oidc(BASE + provider.block(more='refresh_interval: "1s"')) as server:
    check("the provider's key admits", answer(server.port, provider.token(leaked)) == "ok")
    provider.keys.clear()
    time.sleep(5)
    check("but not once the provider publishes an empty set", (seen := answer(server.port, provider.token(leaked))) != "ok", seen)
done()
