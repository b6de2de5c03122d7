#!/usr/bin/env python3
"""Kills servers and cuts clients under MQTT traffic, and counts what is lost or doubled.

    mqtt_crash.py NATS_SERVER [--servers N] [--kills N] [--signal KILL|TERM]

Needs paho-mqtt 2. There is one publisher and one subscriber for each of QoS 1 and 2 and each MQTT
version, all with stored sessions. With several servers a client comes back to any of them. The exit
status is 1 if a message is lost, or one with QoS 2 comes twice.
"""
import argparse
import contextlib
import random
import signal
import socket
import sys
import tempfile
import threading
import time
from pathlib import Path

import paho.mqtt.client as mqtt
from paho.mqtt.packettypes import PacketTypes
from paho.mqtt.properties import Properties

from cluster_rig import cluster_block
from rig import ServerProcess, free_port

WINDOW = 10
PATIENCE = 60


def wait_until(condition):
    end = time.monotonic() + PATIENCE
    while not condition() and time.monotonic() < end:
        time.sleep(0.02)
    return condition()


class Server(ServerProcess):
    def __init__(self, command, folder, number, routes):
        super().__init__(f"{folder}/{number}.log")
        self.port = free_port()
        config = folder / f"{number}.conf"
        cluster = cluster_block("c", routes[number], routes)
        config.write_text(f"""
            server_name: s{number}, listen: "127.0.0.1:-1"
            jetstream {{ store_dir: "{folder}/{number}" }}
            mqtt {{ listen: "127.0.0.1:{self.port}", ack_wait: "5s" }}
            {cluster if len(routes) > 1 else ""}
            """)
        self.words = [command, "-c", config]
        self.start()

    def start(self):
        self.launch(self.words, keep_log=True)

    def listens(self):
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", self.port)) == 0


class Device(mqtt.Client):
    """A client that connects again at once, and does its step while it is connected."""

    def __init__(self, name, version, servers, step):
        five = version == mqtt.MQTTv5
        super().__init__(mqtt.CallbackAPIVersion.VERSION2, name, None if five else False, protocol=version)
        expiry = Properties(PacketTypes.CONNECT)
        expiry.SessionExpiryInterval = 3600
        self.options = {"clean_start": False, "properties": expiry} if five else {}
        self.servers, self.step = servers, step

    def run(self):
        while True:
            with contextlib.suppress(OSError):
                self.connect("127.0.0.1", random.choice(self.servers).port, **self.options)
                while self.loop(0.05) == mqtt.MQTT_ERR_SUCCESS:
                    if self.is_connected():
                        self.step()
            time.sleep(0.1)

    def _messages_reconnect_reset_out(self):
        """Paho itself doubles QoS 2 messages after a failed reconnect."""
        for message in self._out_messages.values():
            if message.state == mqtt.mqtt_ms_resend_pubrel:
                message.state = mqtt.mqtt_ms_wait_for_pubcomp
        super()._messages_reconnect_reset_out()

    def cut(self):
        with contextlib.suppress(OSError, AttributeError):
            self.socket().shutdown(socket.SHUT_RDWR)


class Flow:
    def __init__(self, version, qos, servers):
        self.topic, self.qos = f"level{int(version)}/qos{qos}", qos
        self.sent = self.acknowledged = 0
        self.received = []
        self.subscribed = self.stopped = False
        self.publisher = Device("from-" + self.topic, version, servers, self.publish)
        self.subscriber = Device("to-" + self.topic, version, servers, lambda: None)
        self.publisher.on_publish = lambda *_: setattr(self, "acknowledged", self.acknowledged + 1)
        self.subscriber.on_connect = lambda *_: self.subscribed or self.subscriber.subscribe(self.topic, qos)
        self.subscriber.on_subscribe = lambda *_: setattr(self, "subscribed", True)
        self.subscriber.on_message = lambda _, __, message: self.received.append(int(message.payload))
        for device in self.publisher, self.subscriber:
            threading.Thread(target=device.run, daemon=True).start()

    def publish(self):
        while self.subscribed and not self.stopped and self.sent - self.acknowledged < WINDOW:
            self.publisher.publish(self.topic, str(self.sent), self.qos)
            self.sent += 1

    def report(self):
        first = list(dict.fromkeys(self.received))
        lost, doubled = self.sent - len(first), len(self.received) - len(first)
        disorder = sum(one > other for one, other in zip(first, first[1:]))
        print(f"{self.topic}: sent {self.sent}, lost {lost}, doubled {doubled}, out of order {disorder}")
        return self.sent > 0 and lost == 0 and (self.qos == 1 or doubled == 0)


def disturb(flows, servers, given):
    """Gives false if the traffic does not go on after a kill or a cut."""

    def goes_on():
        before = [len(flow.received) for flow in flows]
        return wait_until(lambda: all(len(flow.received) > count + 3 * WINDOW for flow, count in zip(flows, before)))

    for kill in range(given.kills):
        if not goes_on():
            return False
        for flow in flows:
            random.choice([flow.publisher, flow.subscriber]).cut()
        if not goes_on():
            return False
        victim = servers[kill % len(servers)]
        victim.stop(signal.Signals["SIG" + given.signal])
        if len(servers) > 1 and not goes_on():
            return False
        victim.start()
        wait_until(victim.listens)
    return goes_on()


def main():
    parser = argparse.ArgumentParser(usage=__doc__)
    parser.add_argument("command")
    parser.add_argument("--servers", type=int, default=1)
    parser.add_argument("--kills", type=int, default=10)
    parser.add_argument("--signal", default="KILL")
    given = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as running:
        routes = [free_port() for _ in range(given.servers)]
        servers = [Server(given.command, Path(folder), number, routes) for number in range(given.servers)]
        for server in servers:
            running.callback(server.kill)
        wait_until(lambda: all(server.listens() for server in servers))
        flows = [Flow(version, qos, servers) for version in (mqtt.MQTTv311, mqtt.MQTTv5) for qos in (1, 2)]
        alive = disturb(flows, servers, given)
        for flow in flows:
            flow.stopped = True
        if alive:
            wait_until(lambda: all(len(set(flow.received)) == flow.acknowledged == flow.sent for flow in flows))
        if not all([flow.report() for flow in flows]) or not alive:
            for server in servers:
                print(server.log(), file=sys.stderr)
            sys.exit("messages are lost or doubled" if alive else "the traffic has stopped")


if __name__ == "__main__":
    main()
