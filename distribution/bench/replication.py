#!/usr/bin/env python3
"""Compares clusters of three servers on this machine, with one stream of three replicas in files.

  replication.py [options] MODE[,MODE...] LABEL=EXECUTABLE [LABEL=EXECUTABLE ...]

Modes:
  NxM       N connections to the leader, each with M publishes in flight, such as 16x1000
  disk      no server: three threads append and force what 4,000 publishes in flight would store
  idle      processor time of --streams replicated streams without traffic
  failover  time from SIGKILL of the leader to the next acknowledgement

All clusters run at once and take turns. Figures are medians over the rounds, with their ratio to
the first cluster. Processor time is that of all three servers. A cluster with the label "always"
gets `sync_interval: always`. Needs Linux.
"""
import argparse
import asyncio
import concurrent.futures
import contextlib
import json
import multiprocessing
import os
import selectors
import statistics
import sys
import tempfile
import time

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), '..', 'tests', 'rig'))
import cluster_rig
from rig import Connection, Delivery, publication

HOST = '127.0.0.1'
RECORD_HEADER = 40  # with subject and padding


def until(what, attempt):
    """Repeats an attempt until it returns something, for two minutes at most."""
    end, problem = time.monotonic() + 120, None
    while time.monotonic() < end:
        try:
            if result := attempt():
                return result
        except (OSError, EOFError, ValueError, KeyError) as e:
            problem = e
        time.sleep(0.02)
    raise SystemExit(f'waited in vain for {what}: {problem!r}')


def connect(port, timeout):
    """Returns a connection, and an inbox to which it has subscribed."""
    inbox = '_INBOX.' + os.urandom(11).hex()
    link = Connection(port, timeout=timeout)
    link.frame()
    link.hello({'verbose': False, 'headers': True, 'no_responders': True})
    link.sub(inbox, 1)
    return link, inbox


def request(port, subject, body=None, timeout=5):
    link, inbox = connect(port, timeout)
    with contextlib.closing(link):
        link.pub(subject, json.dumps(body or {}), inbox)
        while not isinstance(frame := link.receive(), Delivery):
            pass
    answer = json.loads(frame.data)
    if 'error' in answer:
        raise ValueError(answer['error'])
    return answer


def relay(ports, delay):
    """Forwards connections from port to port, and delays each direction."""
    async def copy(reader, writer):
        loop = asyncio.get_running_loop()
        with contextlib.suppress(OSError):
            while data := await reader.read(1 << 20):
                loop.call_later(delay, writer.write, data)
        loop.call_later(delay, writer.close)

    async def serve(front, back):
        async def accept(reader, writer):
            with contextlib.closing(writer), contextlib.suppress(OSError):
                far_reader, far_writer = await asyncio.open_connection(HOST, back)
                await asyncio.gather(copy(reader, far_writer), copy(far_reader, writer))
        await (await asyncio.start_server(accept, HOST, front)).serve_forever()

    async def serve_all():
        await asyncio.gather(*(serve(*pair) for pair in ports))
    asyncio.run(serve_all())


class Cluster(cluster_rig.Cluster):
    def __init__(self, label, program, folder, rtt):
        super().__init__(program, ('s0', 's1', 's2'), jetstream='sync_interval: always' if label == 'always' else '', folder=folder)
        self.label, self.streams = label, 0
        self.ports = [place['port'] for place in self.places.values()]
        self.advertised = {name: cluster_rig.lasting_port() if rtt else place['route'] for name, place in self.places.items()}
        if rtt:
            pairs = [(self.advertised[name], place['route']) for name, place in self.places.items()]
            multiprocessing.get_context('fork').Process(target=relay, args=(pairs, rtt / 2000), daemon=True).start()
        for name in self.places:
            self.launch(name)

    def routing(self, name):
        others = [port for other, port in self.advertised.items() if other != name]
        return cluster_rig.cluster_block(self.name, self.places[name]['route'], others, f'advertise: "{HOST}:{self.advertised[name]}"')

    def close(self):
        for name, server in self.running.items():
            if not server.is_running():
                print(f'server {name} of {self.label} has ended by itself:', *server.log().splitlines()[-3:], sep='\n')
        self.end()

    def seconds(self):
        """The processor time of all servers until now."""
        return sum(server.cpu_seconds() for server in self.running.values())

    def add_streams(self, count):
        def add(number):
            config = {'name': f'S{number}', 'num_replicas': 3}
            until('a stream', lambda: request(self.ports[0], '$JS.API.STREAM.CREATE.' + config['name'], config))
        with concurrent.futures.ThreadPoolExecutor(16) as pool:
            self.streams += len(list(pool.map(add, range(self.streams, count))))

    def settled(self):
        """Waits until all replicas are current; returns the leader and the last sequence."""
        def attempt():
            info = request(self.ports[0], '$JS.API.STREAM.INFO.S0')
            if [each['current'] for each in info['cluster']['replicas']] == [True, True]:
                return int(info['cluster']['leader'][1:]), info['state']['last_seq']
        return until('current replicas', attempt)


def load(cluster, connections, window, options):
    leader, first = cluster.settled()
    selector = selectors.DefaultSelector()
    used, began = cluster.seconds(), time.monotonic()
    for _ in range(connections):
        link, inbox = connect(cluster.ports[leader], 20)
        frame = publication('S0', os.urandom(options.size), inbox)
        selector.register(link.sock, selectors.EVENT_READ, frame)
        link.send(frame * window)
    sent, answered = connections * window, 0
    while answered < sent and (ready := selector.select(10)):
        for key, _ in ready:
            data = key.fileobj.recv(1 << 20)
            if not data:
                raise SystemExit(f'{cluster.label} has closed a connection')
            count = data.count(b'}')
            answered += count
            if time.monotonic() - began < options.time:
                key.fileobj.sendall(key.data * count)
                sent += count
    elapsed = time.monotonic() - began
    for key in selector.get_map().values():
        key.fileobj.close()
    after = cluster.settled()
    used = cluster.seconds() - used
    if answered != sent or after != (leader, first + sent):
        raise SystemExit(f'{cluster.label}: {sent} sent, {answered} answered, {after[1] - first} stored; '
                         f'leader s{leader}, then s{after[0]}')
    request(cluster.ports[leader], '$JS.API.STREAM.PURGE.S0', timeout=30)
    return {'messages/s': sent / elapsed, 'us/message': used / sent * 1e6}


def disk(cluster, options):
    """The rate at which the disk takes three copies, in batches of half of the publishes in flight."""
    count, end = 2000, time.monotonic() + options.time
    batch = os.urandom(count * (options.size + RECORD_HEADER))

    def write(_):
        with tempfile.TemporaryFile(dir=cluster.folder, buffering=0) as file:
            while time.monotonic() < end:
                file.write(batch)
                os.fdatasync(file)
            return file.tell() // len(batch) * count
    used = time.process_time()
    with concurrent.futures.ThreadPoolExecutor(3) as pool:
        stored = min(pool.map(write, range(3)))
    return {'messages/s': stored / options.time, 'us/message': (time.process_time() - used) / stored * 1e6}


def idle(cluster, options):
    cluster.add_streams(options.streams)
    used = cluster.seconds()
    time.sleep(options.time)
    return {'% of a core': (cluster.seconds() - used) / options.time * 100}


def failover(cluster):
    leader, _ = cluster.settled()
    port = cluster.ports[leader - 1]
    until('an acknowledgement', lambda: request(port, 'S0'))
    began = time.monotonic()
    cluster.kill(f's{leader}')
    until('an acknowledgement', lambda: request(port, 'S0', timeout=0.2))
    elapsed = time.monotonic() - began
    cluster.launch(f's{leader}')
    return {'s': elapsed}


def measure(cluster, mode, options):
    cluster.add_streams(1)
    if mode == 'disk':
        return disk(cluster, options)
    if mode == 'idle':
        return idle(cluster, options)
    if mode == 'failover':
        return failover(cluster)
    return load(cluster, *map(int, mode.split('x')), options)


def main():
    parser = argparse.ArgumentParser(usage=__doc__)
    parser.add_argument('--rounds', type=int, default=3)
    parser.add_argument('--warmup', type=int, default=0, help='rounds that the last cluster runs beforehand, for its JIT')
    parser.add_argument('--time', type=float, default=2, help='seconds of a round')
    parser.add_argument('--size', type=int, default=128, help='bytes of a message')
    parser.add_argument('--rtt', type=float, default=0, help='ms of a round trip between servers')
    parser.add_argument('--streams', type=int, default=1000)
    parser.add_argument('modes')
    parser.add_argument('servers', nargs='+')
    options = parser.parse_args()
    with contextlib.ExitStack() as stack:
        clusters = []
        for server in options.servers:
            folder = stack.enter_context(tempfile.TemporaryDirectory())
            clusters.append(Cluster(*server.split('=', 1), folder, options.rtt))
            stack.callback(clusters[-1].close)
        modes = options.modes.split(',')
        for cluster in clusters + clusters[-1:] * options.warmup:
            measure(cluster, modes[0], options)
        for mode in modes:
            rounds = [[measure(each, mode, options) for each in clusters] for _ in range(options.rounds)]
            medians = [{unit: statistics.median(one[unit] for one in results) for unit in results[0]}
                       for results in zip(*rounds)]
            for cluster, median in zip(clusters, medians):
                figures = (f'{value:12,.2f} {unit} ({value / medians[0][unit]:.2f})' for unit, value in median.items())
                print(f'{mode:9} {cluster.label:9}', *figures, flush=True)


if __name__ == '__main__':
    main()
