#!/usr/bin/env bash
# A leaf node connection with ws_compression loses messages of valid size.
#
# Seen with nats-server 2.15.3 on both sides and nats-py 2.17.0. The sender compresses all that is pending as one WebSocket
# message. The receiver limits each such message to max_payload, and closes the connection if there is more. One message of
# max_payload bytes is enough, since its control line counts too; a burst of smaller ones does the same.
#
# What it means: the option that is meant for slow lines fails when a slow line lets 1 MB gather. The leaf node connects
# again after a second, and publishers see no error. Leave ws_compression off.
#
# Needs bash, Go and Python 3 with pip. Exit status 0: still so.
set -euo pipefail

dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT

GOBIN=$dir go install github.com/nats-io/nats-server/v2@v2.15.3
python3 -m pip install --quiet --target "$dir/python" nats-py==2.17.0

cd "$dir"
PYTHONPATH=python python3 - <<'PYTHON'
import asyncio, contextlib, pathlib, subprocess
import nats

def start(stack, config):
    """Starts a server on free ports; returns their addresses by kind."""
    pathlib.Path("server.conf").write_text('listen: "127.0.0.1:-1"\n' + config)
    server = stack.enter_context(subprocess.Popen(["./nats-server", "-c", "server.conf"], stderr=subprocess.PIPE, text=True))
    stack.callback(server.kill)
    addresses = {}
    for line in server.stderr:
        if "Listening for " in line:
            addresses[line.split("Listening for ")[1].split()[0]] = line.split()[-1]
        if "Server is ready" in line:
            return addresses

async def delivered(compression):
    with contextlib.ExitStack() as stack:
        hub = start(stack, 'leafnodes { listen: "127.0.0.1:-1" }\n'
                           'websocket { listen: "127.0.0.1:-1", no_tls: true, compression: true }')
        leaf = start(stack, 'leafnodes { remotes: [{ url: "%s", ws_compression: %s }] }' % (hub["websocket"], compression))
        receiver, sender = await nats.connect(hub["client"]), await nats.connect(leaf["client"])
        files, probes = await receiver.subscribe("file"), await receiver.subscribe("probe")
        while not probes.pending_msgs:
            await sender.publish("probe")
            await asyncio.sleep(0.1)
        await sender.publish("file", bytes(sender.max_payload))
        await asyncio.sleep(3)
        count = files.pending_msgs
        await receiver.close()
        await sender.close()
        print(f"ws_compression: {compression}: {count} of 1 delivered")
        return count

assert [asyncio.run(delivered(value)) for value in ("false", "true")] == [1, 0]
PYTHON
