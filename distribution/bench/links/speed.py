#!/usr/bin/env python3
"""Measures Natrium beside nats-server, in turn. The servers share the first processor, the load has the last.

Needs the load generator: mvn -q compile -pl distribution/bench -am. Environment: MODES, ROUNDS (3), WARM (5 s)
for the servers, LEAD_IN (0.4 s) for the generator in each round, SETTLE (36 s) before servers count as idle.
"""
import glob
import json
import os
import signal
import statistics
import subprocess
import sys
import threading
import time

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), '..', '..', 'tests', 'cases'))
import links_clusters as clusters
import links_gateways as gateways
import links_leaves as leaves
from links_checks_lib import connected
from links_lib import main, until

BENCH = os.path.dirname(os.path.abspath(__file__)) + '/../bench.sh'
MODES = os.environ.get('MODES', '1to1-128,fan-10,rtt-256,rtt-1').split(',')
ROUNDS = int(os.environ.get('ROUNDS', 3))
LEAD_IN = os.environ.get('LEAD_IN', '0.4')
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
        BENCH, 'load', '--mode', mode, '--warm', LEAD_IN, '--time', str(seconds), '--url', urls[0], '--pid', pids[0],
        '--far', ','.join(urls[1:]), '--far-pids', ','.join(pids[1:])]))


def compare(both):
    for servers in both:
        for client in connected(servers):
            client.close()
    for mode in MODES:
        load(both[0], mode, float(os.environ.get('WARM', 5)))  # several JVMs compile on one processor
        rounds = [[load(servers, mode, max(.8, float(LEAD_IN))) for servers in both] for _ in range(ROUNDS)]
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
    """Seconds until a member knows 100,000 subscriptions: after it has begun to listen, and after a reload with the route."""
    times = {}
    for kind in kinds:
        seed, = clusters.cluster(lab, kind)
        client, member = seed.client(), lab.server(kind, 'member')
        client.send(''.join(f'SUB many.{n} m{n}\r\n' for n in range(100000)))
        client.flush()
        joined = clusters.block(member, [seed.route])
        for _ in range(ROUNDS):
            member.stop()
            member.start(joined, 'Listening for route connections')
            times.setdefault(kind + ' started', []).append(learns(member, client))
        for _ in range(ROUNDS):
            member.reload(clusters.block(member, []))
            until(lambda: member.get('varz')['subscriptions'] < 1000, 'interest is gone')
            times.setdefault(kind + ' running', []).append(learns(member, client, joined))
        member.stop()
        seed.stop()
    return times


def learns(member, client, config=None):
    """A message of the seed's client comes behind all interest of the seed, on the same route."""
    start = time.monotonic()
    while 'Listening for client' not in member.log() and time.monotonic() - start < 30:
        time.sleep(.005)
    other, arrived = member.client(), threading.Event()
    other.subscribe('learnt', lambda message: arrived.set())
    if config:
        other.flush()
        member.write(config)
        start = time.monotonic()
        member.process.send_signal(signal.SIGHUP)
    while not arrived.wait(.005):
        assert time.monotonic() - start < 10, 'no message'
        client.publish('learnt')
    seconds = round(time.monotonic() - start, 2)
    assert sum(route['subscriptions'] for route in member.get('routez')['routes']) >= 100000
    other.close()
    return seconds


def idle(lab, kinds):
    """Milliseconds of processor time that five servers take in 30 s: three rounds of statistics and one of pings."""
    def used(servers):
        return sum(int(open(path).read().split()[0]) for server in servers
                   for path in glob.glob(f'/proc/{server.process.pid}/task/*/schedstat')) / 1e6
    both = [clusters.cluster(lab, kind * 5) for kind in kinds]
    time.sleep(float(os.environ.get('SETTLE', 36)))
    before = [used(servers) for servers in both]
    time.sleep(30)
    return [round(used(servers) - former) for servers, former in zip(both, before)]


if __name__ == '__main__':
    main(__doc__, [over_routes, over_gateways, over_leaf, over_compressed_leaf, joining, idle], 'NR')
