"""A valid token that cannot be checked yet is not answered like a wrong one.

The official clients stop reconnecting for good after the second "Authorization Violation" in a row, and MQTT has a code for
"server unavailable". Any other error, or a plain close, lets clients come back once the server has the keys.
"""
# case: gate=release seconds=25 cpu=5

import time

from edge_lib import Mqtt
from identity_lib import Provider, SigningKey, answer, with_oidc
from parity_lib import until
from peer import check, done

CONFIG = """listen: "127.0.0.1:@PORT@"
server_name: broker
jetstream { store_dir: "@DIR@/store" }
mqtt { listen: "127.0.0.1:@WS@" }
accounts { APP { jetstream: enabled } }
"""
provider = Provider()
provider.down = True
with with_oidc(CONFIG + provider.block()) as server:
    token = provider.token()
    seen = answer(server.port, token)
    check("while the provider is down, the error is not final", seen not in ("ok", "Authorization Violation"), seen)
    code = Mqtt(server.ws, "device", user="any", password=token).code
    check("and MQTT says 'server unavailable' or closes", code in (3, None), code)
    provider.down = False
    check("the token works afterwards", until(lambda: answer(server.port, token), "ok", 30) == "ok")

    time.sleep(11)
    answer(server.port, provider.token(SigningKey("long gone")))
    provider.keys.append(SigningKey("second"))
    seen = answer(server.port, provider.token())
    check("nor is it final for a new key just after another token has caused a fetch", seen != "Authorization Violation", seen)
done()
