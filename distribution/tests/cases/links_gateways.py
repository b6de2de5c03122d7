#!/usr/bin/env python3
"""Tries superclusters of Natrium (N) and nats-server (R). A dash in the kinds separates clusters."""
# case: gate=release seconds=60 cpu=40 needs=openssl,reference part=faults args="NATS_REFERENCE killed paused partitioned --kinds NN-NN-N"
# case: gate=search seconds=400 cpu=200 needs=openssl,reference part=NN-RR-N args="NATS_REFERENCE --kinds NN-RR-N"
# case: gate=search seconds=400 cpu=200 needs=openssl,reference part=RN-NR-R args="NATS_REFERENCE --kinds RN-NR-R"
import base64
import itertools
import json
import signal
import socket
import threading
import time

import links_checks_lib as checks
import links_leaves as leaves
from links_checks_lib import ACCOUNTS, JETSTREAM, connected
from links_lib import Cable, background, cluster_block, free_port, main, same, settle, until


def block(server, cluster, remotes, more='', host='127.0.0.1'):
    """The first letter of a server's name is that of its cluster; `remotes` has ports by those letters."""
    listed = ', '.join(f'{{name: {name}, url: "nats://{host}:{port}"}}' for name, port in remotes.items())
    return (f'{ACCOUNTS}gateway {{ name: {server.name[0]}, listen: "127.0.0.1:{server.gateway}", gateways: [{listed}]\n{more}\n}}\n'
            + cluster_block(server.name[0], server.route, (other.route for other in cluster)) * (len(cluster) > 1))


def plan(lab, kinds):
    return [[lab.server(kind, f'{name}{n}') for n, kind in enumerate(letters)] for name, letters in zip('ABCD', kinds.split('-'))]


def singles(kinds):
    """The kinds for one server in each cluster."""
    return '-'.join(letters[0] for letters in kinds.split('-'))


def supercluster(lab, kinds, more='', host='127.0.0.1'):
    """Only the first server of each cluster knows an address, that of the very first server."""
    clusters = plan(lab, kinds)
    for cluster in clusters:
        for server in cluster:
            server.start(block(server, cluster, {'A': clusters[0][0].gateway} if server is cluster[0] else {}, more, host))
    connected(sum(clusters, []))
    return clusters


def traffic(lab, kinds):
    clusters = supercluster(lab, kinds)
    for cluster in clusters:
        far = next(other for other in clusters if other is not cluster)
        same(checks.shares(cluster[0], [cluster[-1], far[0]]), [600, 0], 'own cluster first')
        assert min(checks.shares(cluster[0], far)) > 100
        same(len(cluster[-1].get('gatewayz')['outbound_gateways']), len(clusters) - 1)
    checks.everything(sum(clusters, []))


def leaf_nodes(lab, kinds):
    """Two clusters have a leaf node each, with a domain of its own. The leaf nodes reach each other across the gateway."""
    clusters, sites = plan(lab, kinds)[:2], []
    for cluster, other in (clusters, clusters[::-1]):
        for server in cluster:
            server.start(block(server, cluster, {'A': clusters[0][0].gateway}) + leaves.leafnodes(leaves.listens(server)))
        name = 'site' + cluster[0].name[0]
        sites.append(lab.server(other[0].kind, name).start(
            leaves.with_streams(name) + leaves.leafnodes('', leaves.remote(cluster[-1].leaf))))
    checks.once_and_in_order(sum(clusters, sites))
    clients = connected(sum(clusters, sites))
    for site, client in zip(sites, clients):
        client.serve(f'service.{site.name} q', site.name)
        until(lambda: 'error' not in client.api('STREAM.CREATE.S', name='S', subjects=[site.name]), 'a stream')
    settle(*clients)
    for site, client in itertools.product(sites, clients + connected(sum(clusters, []), 'b')):
        same(client.request('service.' + site.name), site.name, client.info['server_name'])
    for (site, other), client, cluster in zip((sites, sites[::-1]), clients, clusters):
        same(checks.shares(cluster[0], [site, other]), [600, 0], 'the own leaf node first')
        same(checks.shares(site, [other]), [600])
        same(json.loads(client.request(other.name))['domain'], other.name)
        client.api('STREAM.CREATE.COPY', name='COPY', mirror={'name': 'S', 'external': {'api': f'$JS.{other.name}.API'}})
        until(lambda: leaves.stored(client, 'COPY') == 1, 'a mirror')


def cabled(lab, kinds):
    """Each gateway runs through a cable. Gives the servers and the cables of the last one."""
    servers = sum(plan(lab, singles(kinds)), [])
    cables = {(one, other): Cable(lab, other.gateway) for one in servers for other in servers if one is not other}
    for server in servers:
        remotes = {other.name[0]: cable.port for (one, other), cable in cables.items() if one is server}
        server.start(block(server, [server], remotes, f'ping_interval: 1s, ping_max: 3, advertise: "127.0.0.1:{free_port()}"'))
    return servers, [cable for ends, cable in cables.items() if servers[-1] in ends]


def nearest(lab, kinds):
    """Queue groups follow the shortest round trip."""
    (first, second, asker), cables = cabled(lab, kinds)
    for far, expected in ((first, [0, 20]), (second, [20, 0])):
        for cable in cables:
            cable.delay = .1 * (cable.target == far.gateway)
        until(lambda: checks.shares(asker, [first, second], 20) == expected, 'the nearer cluster gets all')


def late_interest(lab, kinds):
    """Replies find their way although the interest in them takes much longer than the request."""
    clusters = plan(lab, kinds)[:2]
    cables = {server: Cable(lab, server.gateway) for server in sum(clusters, [])}
    for cluster, other in (clusters, clusters[::-1]):
        for server in cluster:
            server.start(block(server, cluster, {other[0].name[0]: cables[other[0]].port}, f'advertise: "127.0.0.1:{free_port()}"'))
    connected(list(cables))
    for cable in cables.values():
        cable.delay = .01
    checks.requests(list(cables))


def failover(lab, kinds):
    """The only configured address dies."""
    seed, *others = sum(supercluster(lab, kinds), [])
    seed.stop()
    checks.once_and_in_order(others)
    checks.once_and_in_order(others + [seed.start()])


def tls(lab, kinds):
    fields = (f'tls {{ {lab.certificate("one")} }}, advertise: localhost, '
              'authorization { user: g, password: p, timeout: 10 }')
    servers = sum(supercluster(lab, singles(kinds), fields, 'g:p@localhost'), [])
    checks.once_and_in_order(servers)
    first, stranger = servers[0], lab.server('R', 'X')
    stranger.start(block(stranger, [], {'A': first.gateway}, fields, 'g:wrong@localhost'))
    until(lambda: 'Authorization Violation' in stranger.log(), 'refusal')

    def connections():
        return sorted(each['connection']['cid'] for each in first.get('gatewayz')['outbound_gateways'].values())
    config, before = first.config, connections()
    assert not first.reload(config.replace('one.pem', 'missing.pem')), 'took a missing certificate'
    assert not first.reload(config.replace('password: p', 'password: q')), 'took a password'
    lab.certificate('two')
    assert first.reload(config.replace('/one.', '/two.'))
    same(connections(), before, 'connections')
    assert first.reload(config.replace('tls {', f'tls {{ pinned_certs: ["{"a" * 64}"],'))
    until(lambda: not connections() and not first.get('gatewayz')['inbound_gateways'], 'keys that are not pinned go')


def strangers(lab, kinds):
    (guarded,), (unknown,), (confused,) = plan(lab, singles(kinds))
    guarded.start(block(guarded, [], {}, 'reject_unknown_cluster: true'))
    unknown.start(block(unknown, [], {'A': guarded.gateway}))
    confused.start(block(confused, [], {'X': guarded.gateway, 'Y': guarded.port}))
    until(lambda: 'Connection to gateway "A" rejected' in unknown.log(), 'rejection')
    until(lambda: 'gateway "Y" using wrong port' in confused.log() and 'Wrong Gateway' in confused.log(), 'errors')
    with socket.create_connection(('127.0.0.1', guarded.gateway), 10) as client:
        client.sendall(b'CONNECT {"lang":"go"}\r\n')
        assert b'attempted to connect to gateway port' in client.makefile('rb').read()


def reloads(lab, kinds):
    """A Natrium gets another cluster by a reload, and loses it by the next."""
    (own,), (other,) = plan(lab, 'N-' + kinds[-1])
    other.start(block(other, [], {}))
    own.start(block(own, [], {}))
    assert own.reload(block(own, [], {'B': other.gateway}))
    checks.once_and_in_order([own, other])
    assert own.reload(block(own, [], {}, 'reject_unknown_cluster: true'))
    until(lambda: is_alone(own), 'the gateways are closed')


def is_alone(server):
    shown = server.get('gatewayz')
    return not shown['outbound_gateways'] and not shown['inbound_gateways']


def streams_of_both(lab, kinds):
    """A Natrium with JetStream refuses a cluster of nats-servers with JetStream."""
    (own,), others = plan(lab, 'N-RR')
    for server in others:
        server.start(block(server, others, {'A': own.gateway}) + JETSTREAM)
    own.start(block(own, [], {'B': others[0].gateway}) + JETSTREAM)
    until(lambda: all('cannot both have JetStream' in server.log() for server in [own] + others), 'the refusals')
    until(lambda: is_alone(own), 'the gateways are closed')


def streams_elsewhere(lab, kinds):
    """A cluster of nats-servers has JetStream, the other clusters have none."""
    home, *others = plan(lab, 'RRR-' + kinds.split('-')[0] + '-' + kinds[-1])
    for cluster in [home] + others:
        for server in cluster:
            server.start(block(server, cluster, {'A': home[0].gateway}) + JETSTREAM * (cluster is home))
    for n, client in enumerate(connected(home[:1] + sum(others, []))):
        checks.use_stream(client, f'S{n}', num_replicas=3, placement={'cluster': 'A'})


def with_streams(lab, kind):
    """Two clusters of three servers with JetStream."""
    clusters = plan(lab, kind * 3 + '-' + kind * 3)
    for cluster in clusters:
        for server in cluster:
            server.start(block(server, cluster, {other[0].name[0]: other[0].gateway for other in clusters}) + JETSTREAM)
    return clusters


def streams_moved(lab, kinds):
    """Two clusters of one kind have JetStream. A stream stays where it was created, until it is moved."""
    clusters = with_streams(lab, kinds[0])
    clients = connected(sum(clusters, []))
    west, east = clients[0], clients[-1]

    def holders(name):
        group = west.api(f'STREAM.INFO.{name}').get('cluster', {})
        return ''.join(server[:1] for server in [group.get('leader', '')] + [each['name'] for each in group.get('replicas', [])])
    checks.use_stream(east, 'PLACED', num_replicas=3, placement={'cluster': 'A'})
    checks.use_stream(west, 'SINGLE', placement={'cluster': 'B'})
    checks.use_stream(east, 'NEAR', num_replicas=3)
    same([holders(name) for name in ('PLACED', 'SINGLE', 'NEAR')], ['AAA', 'B', 'BBB'])
    until(lambda: 'error' not in west.api('STREAM.CREATE.COPY', name='COPY', mirror={'name': 'NEAR'}), 'a mirror')
    for client, nearest in ((west, 'COPY'), (east, 'NEAR')):
        until(lambda: client.api('STREAM.INFO.NEAR').get('alternates', [{}])[0].get('name') == nearest, 'alternates')
    stored = 1 + sum('"seq"' in (west.request('NEAR', 'x' * 1000) or '') for _ in range(200))
    config = west.api('STREAM.INFO.NEAR')['config'] | {'placement': {'cluster': 'A'}}
    same(west.api('STREAM.UPDATE.NEAR', 20, **config).get('error'), None)
    start = time.monotonic()
    while holders('NEAR') != 'AAA':
        assert time.monotonic() - start < 60, 'not moved: ' + holders('NEAR')
        stored += '"seq"' in (east.request('NEAR', 'x', 1) or '')
        time.sleep(.05)
    took = time.monotonic() - start
    until(lambda: east.api('STREAM.INFO.NEAR').get('state', {}).get('messages', 0) >= stored, 'all messages')
    until(lambda: east.api('CONSUMER.INFO.NEAR.push').get('ack_floor', {}).get('stream_seq') == 1, 'the consumer')
    until(lambda: east.api('STREAM.INFO.COPY').get('state', {}).get('messages', 0) >= stored, 'the mirror', 60)
    for server in clusters[1]:
        server.stop()
    until(lambda: '"seq"' in (west.request('NEAR', 'x', 1) or ''), 'the stream outlives its former cluster')
    return f'moved in {took:.1f} s with {stored} messages'


def interrupted_moves(lab, kinds):
    """A stream moves to and fro under a writer, and each move meets a fault. No acknowledged message is lost."""
    clusters = with_streams(lab, kinds[0])
    home, away = clusters
    servers, bystander = {server.name: server for server in home + away}, lab.server(kinds[0], 'C0')
    bystander.start(block(bystander, [], {'A': home[0].gateway, 'B': away[0].gateway}))
    client, acknowledged, done, seconds = connected([bystander] + home + away)[0], {}, threading.Event(), {}
    config = {'num_replicas': 3, 'placement': {'cluster': 'A'}}
    checks.use_stream(client, 'S', **config)
    for _ in range(100):  # so that a move takes a while
        client.request('S', 'x' * 200_000)

    def write():
        for n in itertools.takewhile(lambda _: not done.wait(.03), itertools.count()):
            if sequence := json.loads(client.request('S', str(n), 1) or '{}').get('seq'):
                acknowledged[str(n)] = sequence

    def holders(path='STREAM.INFO.S'):
        """The leader comes first."""
        time.sleep(.05)
        group = client.api(path).get('cluster', {})
        return [group.get('leader', '')] + [each['name'] for each in group.get('replicas', [])]
    writer = background(write)
    lab.callback(done.set)
    for fault in ('leader killed', 'target killed', 'meta leader killed', 'old cluster paused', 'new cluster killed'):
        victims = {'leader killed': [servers[holders()[0]]], 'target killed': away[:1],
                   'meta leader killed': [servers[home[0].get('jsz')['meta_cluster']['leader']]],
                   'old cluster paused': home, 'new cluster killed': away}[fault]
        config['placement'], goal = {'cluster': away[0].name[0]}, [server.name for server in away]
        until(lambda: time.sleep(.1) or 'error' not in client.api('STREAM.UPDATE.S', 20, name='S', subjects=['S'], **config), 'a move')
        until(lambda: len(holders()) > 3, f'{fault}: the middle of the move')
        for server in victims:
            server.process.send_signal(signal.SIGSTOP if 'paused' in fault else signal.SIGKILL)
        time.sleep(6 if 'paused' in fault else 2)
        for server in victims:
            server.process.send_signal(signal.SIGCONT) if 'paused' in fault else server.start()
        seconds[fault] = until(lambda: sorted(holders()) == goal == sorted(holders('CONSUMER.INFO.S.push')), f'{fault}: moved', 90)
        before = len(acknowledged)
        until(lambda: len(acknowledged) > before, f'{fault}: the stream takes messages')
        until(lambda: time.sleep(.2) or not any(server.get('jsz')['streams'] for server in home), f'{fault}: no copy stays', 60)
        home, away = away, home
    done.set()
    writer.join()
    same(client.api('CONSUMER.INFO.S.push')['ack_floor']['stream_seq'], 1, 'the consumer')
    for data, sequence in acknowledged.items():
        same(base64.b64decode(client.api('STREAM.MSG.GET.S', seq=sequence)['message']['data']).decode(), data)
    return f'{len(acknowledged)} acknowledged messages; seconds from healing to the end of the move: {seconds}'


if __name__ == '__main__':
    main(__doc__, [traffic, leaf_nodes, nearest, late_interest, failover, tls, strangers, reloads, streams_of_both,
                   streams_elsewhere, streams_moved, interrupted_moves, *checks.faults(cabled)], 'NN-RR-N,RN-NR-R')
