"""nsc pushes, pulls, revokes and prunes against three servers."""
# case: gate=search seconds=54 cpu=12 needs=nsc

import contextlib
import glob
import os
import shutil
import subprocess
import tempfile
import time

import peer
from cluster_lib import port, until
from operator_lib import LISTEN, admits, routes

home = tempfile.mkdtemp()


def nsc(words, store="store", fails=False):
    done = subprocess.run(["nsc", "--all-dirs", f"{home}/{store}", *words.split()], capture_output=True, text=True, timeout=60, check=False)
    assert (done.returncode != 0) == fails, f"nsc {words}: {done.stdout}{done.stderr}"
    return done.stdout + done.stderr


def accounts(store):
    return sorted(os.path.basename(each) for each in glob.glob(f"{home}/{store}/stores/ACME/accounts/*"))


nsc("add operator -n ACME --alg ed25519 --sys --generate-signing-key")
users = []
for account, name in (("SHOP", "ann"), ("SHOP", "bob"), ("TRIAL", "eve")):
    if account not in accounts("store"):
        nsc(f"add account -n {account}")
    nsc(f"add user -a {account} -n {name} --bearer")
    with open(f"{home}/store/stores/ACME/accounts/{account}/users/{name}.jwt") as file:
        users.append(file.read())
config = LISTEN + nsc("generate config --nats-resolver").replace("./jwt", "@DIR@/jwt").replace("allow_delete: false", "allow_delete: true")
ports = [port() for _ in range(3)]


def start(number, folder=None):
    return stack.enter_context(peer.Server(config + routes(f"s{number}", ports[number], ports), folder=folder))


def expect(what, wanted):
    seen = until(lambda: [[admits(server, each) for each in users] for server in servers], [wanted] * 3, 20)
    peer.check(what, seen == [wanted] * 3, seen)


with contextlib.ExitStack() as stack:
    servers = [start(number) for number in range(3)]
    nsc(f"edit operator --account-jwt-server-url nats://127.0.0.1:{servers[0].port}")
    peer.check("three servers take each push", until(lambda: nsc("push -A").count("jwt updated"), 9, 30) == 9)
    expect("all users get in", [True, True, True])

    shutil.copytree(home + "/store", home + "/stale", ignore=shutil.ignore_patterns("nsc.json"))
    servers[2].stop()
    time.sleep(1)  # JWTs are dated in seconds
    nsc("revocations add-user -a SHOP -n bob")
    nsc("delete account -n TRIAL")
    said = nsc("push -A --prune --timeout 3")
    peer.check("two servers prune", said.count("pruned nats-server") == 2, said)
    os.remove(servers[2].dir + "/log")
    servers[2] = start(2, servers[2].dir)
    expect("the server that was down follows", [True, False, False])

    said = nsc("push -A", "stale", fails=True)
    peer.check("a stale store is refused", "jwt is older" in said and "jwt was deleted" in said)
    expect("and changes nothing", [True, False, False])

    for account in ("SHOP", "TRIAL"):
        shutil.rmtree(f"{home}/stale/stores/ACME/accounts/{account}")
    nsc("pull -A", "stale")
    peer.check("a pull brings what is left", accounts("stale") == ["SHOP", "SYS"], accounts("stale"))
    peer.check("with the revocation", "revocations" in nsc("describe account -n SHOP --json", "stale"))
peer.done()
