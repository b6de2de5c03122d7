"""The target has the same limits, and no room for the command's own stream. 'status' names the limit, and 'copy' changes nothing."""
# case: gate=release seconds=20 cpu=6 needs=reference

from cluster_lib import problem
from move_lib import Move, warns
from peer import check, done

ACCOUNTS: dict[str, tuple[str, dict[str, int]]] = {
    "counted": ("max_streams: 2", {}),
    "reserved": ("max_file: 100MB, max_mem: 0, max_bytes_required: true", {"max_bytes": 50 << 20}),
}
accounts = "".join(f"{name} {{ jetstream {{ {limits} }}, users: [{{user: {name}, password: p}}] }}\n" for name, (limits, _) in ACCOUNTS.items())
move = Move(f"accounts {{ {accounts} }}")
for name, (limits, config) in ACCOUNTS.items():
    old, new = move.clients(name)
    check("the origin has two streams", not any(problem(old.stream(stream, **config)) for stream in "AB"))
    _, forecast = move.run("status", user=name)
    code, said = move.run("copy", user=name)
    check(limits, code == 1 and warns(forecast, limits.split(":")[0]) and not new.api("STREAM.NAMES")["streams"], said)
done()
