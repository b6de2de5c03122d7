#!/usr/bin/env python3
"""Measures Natrium beside nats-server, in turn. The servers share the first processor, the load has the last.

Needs the load generator: mvn -q compile -pl distribution/bench -am. Environment: MODES, ROUNDS (3), WARM (5 s).
"""
import glob
import json
import os
import signal
import statistics
import subprocess
import time

import clusters
import gateways
import leaves
from checks import connected
from lab import main, settle, until

BENCH = os.path.dirname(os.path.abspath(__file__)) + '/../../../bench/bench.sh'
MODES = os.environ.get('MODES', '1to1-128,fan-10,rtt-256,rtt-1').split(',')
ROUNDS = int(os.environ.get('ROUNDS', 3))
FIRST, *_, LAST = sorted(os.sched_getaffinity(0))


def pinned(start):
    os.sched_setaffinity(0, [FIRST])
    started = start()
    os.sched_setaffinity(0, [LAST])
    return started


def load(servers, mode, seconds):
    """Publishers and requesters at the first server, subscribers and responders at the others."""
    urls, pids = [f'nats://a:a@127.0.0.1:{s.port}' for s in servers], [str(s.process.pid) for s in servers]
    for server in servers[0].lab.servers:  # a compiler of the one kind must not take time from the other
        server.process.send_signal(signal.SIGCONT if server in servers else signal.SIGSTOP)
    return json.loads(subprocess.check_output([
        BENCH, 'load', '--mode', mode, '--warm', '0.4', '--time', str(seconds), '--url', urls[0], '--pid', pids[0],
        '--far', ','.join(urls[1:]), '--far-pids', ','.join(pids[1:])]))


def compare(both):
    for servers in both:
        for client in connected(servers):
            client.close()
    for mode in MODES:
        load(both[0], mode, float(os.environ.get('WARM', 5)))  # several JVMs compile on one processor
        rounds = [[load(servers, mode, .8) for servers in both] for _ in range(ROUNDS)]
        print(mode, end='')
        for figure in ('del_rate', 'us_per_del', 'p50'):
            one, other = (statistics.median(each[side][figure] for each in rounds) for side in (0, 1))
            print(f'  {figure} {one:.3f} / {other:.3f} = {one / other:.2f}' if other else '', end='')
        print(flush=True)


def over_routes(lab, kinds):
    compare(pinned(lambda: [clusters.cluster(lab, kind * 3) for kind in kinds]))


def over_gateways(lab, kinds):
    compare(pinned(lambda: [sum(gateways.supercluster(lab, f'{kind}-{kind}'), []) for kind in kinds]))


def over_leaf(lab, kinds, compression='compression: off'):
    compare(pinned(lambda: [leaves.pair(lab, kind * 2, compression)[::-1] for kind in kinds]))


def over_compressed_leaf(lab, kinds):
    over_leaf(lab, kinds, 'compression: s2_fast')


def joining(lab, kinds):
    """Seconds from the moment that a new member listens until it knows 100,000 subscriptions."""
    times = {}
    for kind in kinds:
        seed, = clusters.cluster(lab, kind)
        client, member = seed.client(), lab.server(kind, 'member')
        client.send(''.join(f'SUB many.{n} m{n}\r\n' for n in range(100000)))
        client.flush()
        for _ in range(ROUNDS):
            member.start(clusters.block(member, [seed.route]), 'Listening for route connections')
            start = time.monotonic()
            until(lambda: 'Server is ready' in member.log(), 'ready')
            other = member.client()
            settle(other, client)
            settle(other, client)  # the route is there now, so this interest comes behind all other
            times.setdefault(kind, []).append(round(time.monotonic() - start, 2))
            assert sum(route['subscriptions'] for route in member.get('routez')['routes']) > 100000
            member.stop()
        seed.stop()
    return times


def idle(lab, kinds):
    """Milliseconds of processor time that five servers take in 20 s, which has two rounds of their statistics."""
    def used(servers):
        return sum(int(open(path).read().split()[0]) for server in servers
                   for path in glob.glob(f'/proc/{server.process.pid}/task/*/schedstat')) / 1e6
    both = [clusters.cluster(lab, kind * 5) for kind in kinds]
    time.sleep(12)
    before = [used(servers) for servers in both]
    time.sleep(20)
    return [round(used(servers) - former) for servers, former in zip(both, before)]


if __name__ == '__main__':
    main(__doc__, [over_routes, over_gateways, over_leaf, over_compressed_leaf, joining, idle], 'NR')
