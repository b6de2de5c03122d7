"""The alerts on an authenticator that lacks a class and on a refused file fire alone, and clear."""
# case: gate=release seconds=30 cpu=10 needs=javac,prometheus

import shutil

from alerts_lib import Prometheus, Single
from door_lib import ALICE, COPY, ENV, SERVER, door, login
from peer import check, done

good, broken, installed = door(), door(lacks_class=True), COPY / "plugins/door.jar"
shutil.copy(broken, installed)
server = Single("authorization { timeout: 20 }\nrequired_plugins: [door]", exe=SERVER, env=ENV)
prometheus = Prometheus([server.http], strict=False)

answer = login(server.port, ALICE)
check("a login that cannot be checked is not called wrong", answer != "PONG" and "Violation" not in str(answer), answer)
prometheus.fires("the authenticator lacks a class", "NatriumAuthenticatorBroken", plugin="door")
shutil.copy(good, installed)
prometheus.clear("a complete build is installed")
check("alice gets in", login(server.port, ALICE) == "PONG")

installed.write_bytes(good.read_bytes()[:200])
prometheus.fires("half a jar overwrites it", "NatriumPluginRefused")
shutil.copy(good, installed)
prometheus.clear("it is copied again")
done()
