#!/usr/bin/env python3
"""Records a fixture for ClusterFixtureTest: record_cluster_fixture.py SERVER NAME

NAME.zip gets the stores of three killed servers, and the queue of a stream. They restart halfway, so that
state is in checkpoints and in the records behind them. Needs a C compiler, to step their clocks.
"""
import json
import os
import shutil
import struct
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from jetstream_rig import Client

sys.path.append(str(Path(__file__).resolve().parents[1] / 'cases'))
from cluster_rig import cluster_block
from fleet_lib import connect  # type: ignore[import-not-found]
from rig import ServerProcess, free_port, wait_until

TESTS = Path(__file__).resolve().parents[1]
NOON = 1735732800  # of 2025-01-01
CENTURY = 100 * 365 * 86400
LASTING = {'version': 5, 'clean': False, 'expiry': 2**32 - 1}


class Member(ServerProcess):
    def __init__(self, work: Path, number: int, routes: list[int]) -> None:
        super().__init__(f'{work}/{number}.log')
        self.work, self.config, self.port, self.mqtt = work, work / f'{number}.conf', free_port(), free_port()
        queue = f'plugins {{ store-chronicle {{ queues: [{{ stream: S, dir: "{work}/data/queue", max_size: 64MB }}] }} }}'
        self.config.write_text(f"""
            server_name: test-{number}, listen: "127.0.0.1:{self.port}"
            jetstream {{ store_dir: "{work}/data/{number}" }}
            mqtt {{ listen: "127.0.0.1:{self.mqtt}", max_queued_messages: 2, js_api_timeout: "30s" }}
            {cluster_block('test', routes[number], routes)}
            {'' if number else queue}
            """)

    def start(self) -> None:
        self.launch([sys.argv[1], '-c', str(self.config)],
                    env={'LD_PRELOAD': f'{self.work}/step.so', 'CLOCK_STEP_FILE': f'{self.work}/clock'})


def set_clocks(work: Path, date: int) -> None:
    with open(os.open(work / 'clock', os.O_WRONLY | os.O_CREAT), 'wb') as mapped:
        mapped.write(struct.pack('q', date - int(time.time())))


def start(members: list[Member]) -> Client:
    for member in members:
        member.start()
    for member in members:
        member.await_start()
        connect(member.mqtt).leave()
    return Client(members[0].port)


def publish(client: Client, first: int) -> None:
    time.sleep(3)  # the servers notice the step
    for sequence in range(first, first + 10):
        answer = client.request('S', b'message %d' % sequence, {'Nats-Msg-Id': sequence})
        assert json.loads(answer.payload)['seq'] == sequence, answer


def queue_up(port: int, topic: str, numbers: range) -> None:
    source = connect(port)
    for number in numbers:
        assert source.pub(topic, str(number), 1)
    source.leave()


def record(work: Path, members: list[Member]) -> None:
    mqtt = members[0].mqtt
    set_clocks(work, NOON)
    client = start(members)
    client.add_stream('S', num_replicas=3, duplicate_window=CENTURY * 10**9)
    client.add_consumer('S', 'C', ack_wait=CENTURY * 10**9)
    publish(client, 1)
    set_clocks(work, NOON - 3600)
    publish(client, 11)
    for name, topic in ('absent', 'news'), ('worker', '$share/g/jobs'):
        device = connect(mqtt, name, **LASTING)
        assert device.sub(topic, 1) == [1]
        device.leave()
    queue_up(mqtt, 'news', range(5))
    queue_up(mqtt, 'jobs', range(2))
    wait_until(lambda: client.state('$MQTT_msgs')['messages'] == 4, 'the queue limit')
    for member in members:
        member.stop()

    client = start(members)
    wait_until(lambda: b'"leader"' in client.request('$JS.API.STREAM.INFO.S').payload, 'a leader')
    set_clocks(work, NOON - 7200)
    publish(client, 21)
    client.request(client.fetch('S', 'C', 3)[1].reply, b'+ACK')
    queue_up(mqtt, 'news', range(5, 7))
    connect(mqtt, 'delayed', will=('status/delayed', 'late', 1, True), delay=CENTURY, **LASTING).sock.close()
    connected = connect(mqtt, 'connected', will=('status/connected', 'offline', 1, True), **LASTING)
    assert connected.pub('status/connected', 'online', 1, retain=True)
    time.sleep(10)  # followers and the queue catch up
    for member in members:
        member.kill()


def main() -> None:
    with tempfile.TemporaryDirectory() as folder:
        work, routes = Path(folder), [free_port() for _ in range(3)]
        subprocess.run(['cc', '-shared', '-fPIC', '-o', work / 'step.so', TESTS / 'rig/clock/step.c'], check=True)
        members = [Member(work, number, routes) for number in range(3)]
        try:
            record(work, members)
        finally:
            for member in members:
                member.kill()
        shutil.make_archive(sys.argv[2], 'zip', work / 'data')


if __name__ == '__main__':
    main()
