"""MQTT clients whose requests to JetStream are cut short by the stop of the plugin are no failure of the store."""
# case: gate=release seconds=10 cpu=8 needs=javac

import socket
import tempfile

from peer import Server, check, done, free_port
from plugin_lib import CONFIG, SABOTEUR, build, fail


def packet(first, body):
    return bytes([first, len(body)]) + body


def keep_busy(number):
    """Each change of a stored subscription waits for JetStream."""
    device = socket.create_connection(("127.0.0.1", port), 60)
    device.sendall(packet(0x10, b"\0\4MQTT\4\xc0\0\0\0\1%d\0\1a\0\1a" % number))
    assert device.recv(4, socket.MSG_WAITALL)[3] == 0
    device.sendall((packet(0x82, b"\0\1\0\1t\1") + packet(0xA2, b"\0\2\0\1t")) * 1000)
    assert device.recv(1) == b"\x90"
    return device


plugins, port = tempfile.mkdtemp(), free_port()
build(plugins, "Saboteur", SABOTEUR)
with Server(CONFIG + f'server_name: one, mqtt {{ listen: "127.0.0.1:{port}" }}', args=["--plugins_dir", plugins], ready=False) as server:
    assert server.wait_for("Server is ready", 60), server.log()
    devices = [keep_busy(number) for number in range(6)]
    admin = fail(server, "tcp")
    check("mqtt restarts with its transport", server.wait_for("Plugin tcp restarted", 60))
    devices = [keep_busy(number) for number in range(6)]
    server.process.terminate()
    server.process.wait(60)
    trouble = [line for line in server.log().splitlines() if "[ERR]" in line and "by churn" not in line]
    check("the log has no other error", not trouble, "\n".join(trouble))
done()
