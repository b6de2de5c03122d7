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
import random
import selectors
import socket
import statistics
import subprocess
import tempfile
import time

HOST = '127.0.0.1'
RECORD_HEADER = 40  # with subject and padding


def free_ports():
    """Ports below the ephemeral ones, so that no connection takes that of a server that is down."""
    for port in range(random.randrange(10000, 30000), 32768):
        with contextlib.suppress(OSError):
            socket.create_server((HOST, port)).close()
            yield port


def until(what, attempt):
    """Repeats an attempt until it returns something, for two minutes at most."""
    end, problem = time.monotonic() + 120, None
    while time.monotonic() < end:
        try:
            if result := attempt():
                return result
        except (OSError, ValueError, KeyError) as e:
            problem = e
        time.sleep(0.02)
    raise SystemExit(f'waited in vain for {what}: {problem!r}')


def connect(port, timeout):
    """Returns a connection, and an inbox to which it has subscribed."""
    inbox = b'_INBOX.' + os.urandom(11).hex().encode()
    link = socket.create_connection((HOST, port), timeout)
    link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    link.recv(65536)
    link.sendall(b'CONNECT {"verbose":false,"headers":true,"no_responders":true}\r\nSUB %s 1\r\n' % inbox)
    return link, inbox


def publish(subject, inbox, body):
    return b'PUB %s %s %d\r\n%s\r\n' % (subject.encode(), inbox, len(body), body)


def request(port, subject, body=None, timeout=5):
    link, inbox = connect(port, timeout)
    with link, link.makefile('rb') as lines:
        link.sendall(publish(subject, inbox, json.dumps(body or {}).encode()))
        for line in lines:
            if line.startswith((b'MSG', b'HMSG')):
                answer = json.loads(lines.read(int(line.split()[-1])))
                if 'error' in answer:
                    raise ValueError(answer['error'])
                return answer
    raise ConnectionError('closed by the server')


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


class Cluster:
    def __init__(self, label, program, folder, rtt, free):
        self.label, self.program, self.folder = label, program, folder
        self.servers, self.streams = {}, 0
        ports = [next(free) for _ in range(9)]
        self.ports, listen = ports[:3], ports[3:6]
        routes = ports[6:] if rtt else listen
        if rtt:
            multiprocessing.Process(target=relay, args=(list(zip(routes, listen)), rtt / 2000), daemon=True).start()
        sync = 'sync_interval: always' if label == 'always' else ''
        for n in range(3):
            others = json.dumps([f'nats://{HOST}:{port}' for port in routes if port != routes[n]])
            with open(f'{folder}/{n}.conf', 'w') as out:
                out.write(f'server_name: s{n}\nlisten: "{HOST}:{self.ports[n]}"\n'
                          f'jetstream {{ store_dir: "{folder}/{n}"\n{sync}\n}}\n'
                          f'cluster {{ name: C, listen: "{HOST}:{listen[n]}", advertise: "{HOST}:{routes[n]}"\n'
                          f'routes: {others} }}\n')
            self.start(n)

    def start(self, n):
        with open(f'{self.folder}/{n}.log', 'a') as log:
            self.servers[n] = subprocess.Popen([self.program, '-c', f'{self.folder}/{n}.conf'], stderr=log)

    def kill(self, n):
        self.servers[n].kill()
        self.servers[n].wait()

    def close(self):
        for n, server in self.servers.items():
            if server.poll() not in (None, -9):
                with open(f'{self.folder}/{n}.log') as log:
                    print(f'server {n} of {self.label} has ended by itself:', *log.readlines()[-3:])
            self.kill(n)

    def seconds(self):
        """The processor time of all servers until now."""
        ticks = 0
        for server in self.servers.values():
            with open(f'/proc/{server.pid}/stat') as stat:
                ticks += sum(map(int, stat.read().rsplit(')', 1)[1].split()[11:13]))
        return ticks / os.sysconf('SC_CLK_TCK')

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
        frame = publish('S0', inbox, os.urandom(options.size))
        selector.register(link, selectors.EVENT_READ, frame)
        link.sendall(frame * window)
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
    cluster.kill(leader)
    until('an acknowledgement', lambda: request(port, 'S0', timeout=0.2))
    elapsed = time.monotonic() - began
    cluster.start(leader)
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
        clusters, free = [], free_ports()
        for server in options.servers:
            folder = stack.enter_context(tempfile.TemporaryDirectory())
            clusters.append(Cluster(*server.split('=', 1), folder, options.rtt, free))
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
