#!/usr/bin/env python3
"""Tries clusters of Natrium (N) and nats-server (R): traffic, options, reloads and faults."""
# case: gate=release seconds=60 cpu=40 needs=openssl,reference part=faults args="NATS_REFERENCE killed paused partitioned --kinds NNN"
# case: gate=release seconds=20 cpu=10 needs=reference part=password args="NATS_REFERENCE new_password --kinds NRN,RRN"
# case: gate=search seconds=400 cpu=200 needs=openssl,reference part=NNN args="NATS_REFERENCE --kinds NNN"
# case: gate=search seconds=400 cpu=200 needs=openssl,reference part=NRN args="NATS_REFERENCE --kinds NRN"
# case: gate=search seconds=400 cpu=200 needs=openssl,reference part=RNR args="NATS_REFERENCE --kinds RNR"
import os
import resource
import signal
import socket
import threading
import time
import unittest.mock

import links_checks_lib as checks
import links_leaves as leaves
from links_checks_lib import ACCOUNTS, JETSTREAM, connected
from links_lib import Cable, background, cluster_block, free_port, main, same, settle, until


def block(server, routes, more='', host='127.0.0.1'):
    return ACCOUNTS + cluster_block('C', server.route, routes, more, host)


def cluster(lab, kinds, *more, host='127.0.0.1'):
    """Servers that know the first one only; they take the fields in `more` in turn."""
    servers = [lab.server(kind, f's{n}') for n, kind in enumerate(kinds)]
    for n, server in enumerate(servers):
        server.start(block(server, [servers[0].route], more[n % len(more)] if more else '', host))
    return servers


def traffic(lab, kinds):
    servers = cluster(lab, kinds)
    shares = checks.shares(servers[0], servers + servers[-1:])
    assert min(shares) > 600 / len(shares) * .6, shares
    checks.everything(servers)
    for server in servers:
        same(server.get('routez')['num_routes'], 4 * (len(servers) - 1), 'routes')
        same(len(server.client().info['connect_urls']), len(servers), 'connect_urls')


def compression(lab, kinds):
    servers = cluster(lab, kinds, 'compression: s2_best', 'compression: accept', 'compression: s2_auto')
    checks.once_and_in_order(servers)
    return [sorted({route['compression'] for route in server.get('routez')['routes']}) for server in servers]


def pools(lab, kinds):
    servers = cluster(lab, kinds, 'pool_size: 2, accounts: [B]', 'pool_size: 5, accounts: [B]', 'pool_size: -1')
    checks.once_and_in_order(servers)
    return [server.get('routez')['num_routes'] for server in servers]


def unnamed(lab, kinds):
    servers = [lab.server(kind, f's{n}') for n, kind in enumerate(kinds)]
    for server in servers:
        server.start(block(server, [servers[0].route]).replace('name: C,', ''))
    until(lambda: all(server.get('routez')['num_routes'] == 4 * (len(servers) - 1) for server in servers), 'mesh')
    checks.once_and_in_order(servers)


def tls(lab, kinds):
    fields = f'tls {{ {lab.certificate("one")} }}, authorization {{ user: r, password: p, timeout: 10 }}'
    servers = cluster(lab, kinds, fields, host='r:p@localhost')
    checks.once_and_in_order(servers)
    stranger = lab.server('R', 'stranger')
    stranger.start(block(stranger, [servers[0].route], fields, 'r:wrong@localhost'))
    until(lambda: 'Authorization Violation' in stranger.log(), 'refusal')
    last, config = servers[-1], servers[-1].config
    before = {route['rid'] for route in last.get('routez')['routes']}
    assert not last.reload(config.replace('one.pem', 'missing.pem')), 'took a missing certificate'
    lab.certificate('two')
    assert last.reload(config.replace('/one.', '/two.'))
    assert before <= {route['rid'] for route in last.get('routez')['routes']}, 'a new certificate closed routes'
    last.reload(config.replace('tls {', f'tls {{ pinned_certs: ["{"a" * 64}"],'))
    until(lambda: last.get('routez')['num_routes'] == 0, 'keys that are not pinned go')


def stapling(lab, kinds):
    """A nats-server with OCSP stapling takes only the routes that it opens to a Natrium itself."""
    port = free_port()
    fields = f'tls {{ {lab.certificate("one", f"authorityInfoAccess=OCSP;URI:http://127.0.0.1:{port}")} }}'
    lab.answer_ocsp(port, ['one'])
    servers = [lab.server(kind, f's{n}') for n, kind in enumerate(kinds)]
    for server in servers:
        server.start(block(server, [other.route for other in servers], fields, 'localhost') + 'ocsp { mode: always }')
    checks.once_and_in_order(servers)
    return f'{sum(server.log().count("missing OCSP Staple") for server in servers)} refusals'


def circles(lab, kinds):
    """Each link role meets each other: clusters A and B with gateways, a leaf cluster L of A, and a leaf node of A and of L."""
    names = ['A0', 'A1', 'B0', 'L0', 'L1', 'D0', 'E0']
    a0, a1, b0, l0, l1, d0, e0 = servers = [lab.server(kinds[n % len(kinds)], name) for n, name in enumerate(names)]
    hubs = {l0: a0, l1: a1, d0: l1, e0: a0}
    for server in servers:
        name = server.name[0]
        config = ACCOUNTS + leaves.leafnodes(leaves.listens(server), *([leaves.remote(hubs[server].leaf)] if server in hubs else []))
        if name in 'AL':
            config += leaves.cluster(name, server, *(other for other in servers if other.name[0] == name))
        if name in 'AB':
            config += (f'gateway {{ name: {name}, listen: "127.0.0.1:{server.gateway}", gateways: ['
                       f'{{name: A, url: "nats://127.0.0.1:{a0.gateway}"}}, {{name: B, url: "nats://127.0.0.1:{b0.gateway}"}}] }}')
        server.start(config)
    checks.once_and_in_order(servers)
    for publisher in servers:
        checks.shares(publisher, [other for other in servers if other is not publisher], 100)


def permissions(lab, kinds):
    rules = 'permissions { import: {deny: "p.in"}, export: {deny: "p.out"} }'
    servers = cluster(lab, kinds[:2], rules, '')
    guarded, other = connected(servers)
    inboxes = [other.subscribe('p.out'), other.subscribe('p.*'), guarded.subscribe('p.in'), guarded.subscribe('*.in')]

    def passed():
        settle(guarded, other)
        guarded.publish('p.out')
        other.publish('p.in')
        settle(guarded, other)
        return [sum(m.subject == subject for m in inbox) for inbox, subject in zip(inboxes, ['p.out'] * 2 + ['p.in'] * 2)]
    first = passed()
    same(first[:2], [0, 0], 'exported')
    other.close()
    other = servers[1].client()
    inboxes[0] = other.subscribe('p.out')
    settle(guarded, other)
    servers[0].reload(servers[0].config.replace(rules, ''))
    until(lambda: passed()[0], 'exported after the reload', 5)
    return first


def reloads(lab, kinds):
    servers = cluster(lab, kinds)
    if set(kinds) == {'N'}:  # nats-servers open the new route between each other only at their own reloads
        connected(servers, 'sys')
        time.sleep(2)
        servers[0].reload(block(servers[0], [], 'accounts: [A]'))  # the others follow without a reload
        until(lambda: all(server.get('routez')['num_routes'] == 5 * (len(servers) - 1) for server in servers), 'routes of A', 10)
        checks.once_and_in_order(servers)
    for fields in ('accounts: [A]', 'accounts: [A], compression: s2_fast', 'pool_size: 5'):
        connected(servers)
        for server in servers:
            assert server.reload(block(server, [servers[0].route], fields)), server.log()[-300:]
        time.sleep(3)
        checks.once_and_in_order(servers)


def new_password(lab, kinds):
    """The routes that only gossip has led to follow a reload of the credentials too."""
    servers = cluster(lab, kinds, 'authorization { user: r, password: former, timeout: 10 }', host='r:former@127.0.0.1')
    connected(servers)
    for server in servers:
        assert server.reload(server.config.replace('former', 'current'))
        time.sleep(2)  # so that the last one meets retries with the former password
    checks.once_and_in_order(servers)
    with socket.create_connection(('127.0.0.1', servers[-1].route), 10) as silent:
        same(silent.makefile('rb').readline()[:5], b'INFO ', 'the greeting of a peer that sends nothing')


def draining(lab, kinds):
    """A member of a queue group leaves while messages for it are under way. Another member gets them."""
    servers, cables = cabled(lab, kinds)
    clients, got = connected(servers), []
    for client in clients[1:]:
        client.subscribe('work q', got.append)
    settle(*clients)
    cables[0].frozen = True
    clients[0].send('PUB work 0\r\n\r\n' * 200)
    clients[-1].send(''.join(f'UNSUB {sid}\r\n' for sid in clients[-1].handlers))
    for client in clients:
        client.flush()
    cables[0].frozen = False
    for _ in range(2):
        settle(*clients)
    same(len(got), 200, 'messages')


def route_removed(lab, kinds):
    seed, other = cluster(lab, kinds[1::-1])
    connected([seed, other])
    config = other.config
    other.reload(block(other, []))
    until(lambda: other.get('routez')['num_routes'] == 0, 'routes are closed', 5)
    other.reload(config)
    connected([seed, other])


def rejoin(lab, kinds):
    """A server returns that only gossip leads to."""
    servers = cluster(lab, kinds)
    connected(servers)
    servers[-1].stop()
    time.sleep(16)
    servers[-1].start()
    return f'mesh {settle(*[server.client() for server in servers])} s after the start'


def strangers(lab, kinds):
    first, second = cluster(lab, kinds[:2])
    connected([first, second])
    for port, hello, error in ((first.route, '"lang":"go"', b'route port'), (first.route, '"gateway":"G"', b'Route port')):
        with socket.create_connection(('127.0.0.1', port), 10) as peer:
            peer.sendall(f'CONNECT {{{hello}}}\r\n'.encode())
            assert error in peer.makefile('rb').read()
    twin = lab.server('R', 'twin')
    twin.start(block(twin, [first.route]) + f'server_name: {second.name}')
    time.sleep(1.5)
    return len({route['remote_id'] for route in first.get('routez')['routes']})


def flooded(lab, kinds):
    """Strangers begin long greetings, together more than the heap of a Natrium. Another server joins meanwhile."""
    resource.setrlimit(resource.RLIMIT_NOFILE, (4096, 4096))
    with unittest.mock.patch.dict(os.environ, NATRIUM_JAVA_OPTS='-Xmx48m', NATRIUM_CACHE='off'):
        seed, = cluster(lab, 'N', 'authorization { timeout: 60 }')
    for _ in range(1000):
        stranger = lab.enter_context(socket.create_connection(('127.0.0.1', seed.route)))
        stranger.recv(4096)
        stranger.sendall(b'CONNECT {' + b' ' * 60000)
    member = lab.server(kinds[1], 'member')
    checks.once_and_in_order([seed, member.start(block(member, [seed.route]))])


def rolling(lab, kinds):
    """Each server leaves in lame duck mode and returns as the other kind, while the others ask and answer."""
    servers, asked = [lab.server(kind, f's{n}') for n, kind in enumerate(kinds)], 0
    for server in servers:
        server.start(block(server, [other.route for other in servers]) + 'lame_duck_grace_period: 1s')
    for server in servers:
        clients, answers, done = connected([other for other in servers if other != server]), [], threading.Event()
        leaving = server.client()
        time.sleep(1.5)
        for responder in (clients[1], leaving):
            responder.serve(f'{server.name} q')
        settle(*clients, leaving)
        asking = background(lambda: answers.extend(clients[0].request(server.name) for _ in iter(lambda: done.wait(.005), True)))
        server.process.send_signal(signal.SIGUSR2)
        until(lambda: leaving.info.get('ldm'), 'lame duck')
        leaving.send(''.join(f'UNSUB {sid}\r\n' for sid in leaving.handlers))
        until(lambda: f'127.0.0.1:{server.port}' not in clients[0].info['connect_urls'], 'address withdrawn')
        server.process.wait()
        server.kind = 'R' if server.kind == 'N' else 'N'
        settle(*clients, server.start().client())
        done.set()
        asking.join()
        same(answers.count(None), 0, 'lost requests')
        asked += len(answers)
    return f'{asked} requests, none lost'


def streams_elsewhere(lab, kinds):
    """Three nats-servers have JetStream, two more servers have none."""
    servers = [lab.server(kind, f's{n}') for n, kind in enumerate('RRR' + kinds[:2])]
    for n, server in enumerate(servers):
        server.start(block(server, [other.route for other in servers[:3]]) + JETSTREAM * (n < 3))
    clients = connected(servers)
    checks.use_stream(clients[3], 'BEFORE', num_replicas=3)
    leader = clients[3].api('STREAM.INFO.BEFORE')['cluster']['leader']
    next(server for server in servers if server.name == leader).stop()
    until(lambda: '"seq"' in (clients[4].request('BEFORE', 'two', 1) or ''), 'stored')
    checks.use_stream(clients[4], 'AFTER', num_replicas=3)


def cabled(lab, kinds):
    servers = [lab.server(kind, f's{n}') for n, kind in enumerate(kinds)]
    for n, server in enumerate(servers):
        cables = [Cable(lab, other.route) for other in servers[:n]]
        fields = f'ping_interval: 1s, ping_max: 3, advertise: "127.0.0.1:{free_port()}"'  # gossip finds no way around
        server.start(block(server, [cable.port for cable in cables], fields))
    return servers, cables


if __name__ == '__main__':
    main(__doc__, [traffic, compression, pools, unnamed, tls, stapling, circles, permissions, reloads, new_password,
                   route_removed, rejoin, strangers, flooded, draining, rolling, streams_elsewhere, *checks.faults(cabled)],
         'NNN,NRN,RNR')
