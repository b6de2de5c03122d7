#!/usr/bin/env python3
"""Replicated streams at their edges, on three servers of one kind. The fault table has crashes and partitions."""
import json
import pathlib
import signal
import time

from lab import background, cluster_block, main, same, until

ACCOUNTS = '''accounts { A { jetstream: true, users: [{user: a, password: a}] }
                         $SYS { users: [{user: s, password: s}] } }'''
MEGABYTE = 'x' * 1_000_000


def is_healthy(server):
    try:
        return server.get('healthz')['status'] == 'ok'
    except OSError:
        return False


def cluster(lab, kinds, more=ACCOUNTS, jetstream=''):
    servers = [lab.server(kind, f's{n}') for n, kind in enumerate(kinds)]
    routes = [server.route for server in servers]
    for server in servers:
        server.start(cluster_block('C', server.route, routes) + f'jetstream {{ store_dir: STORE, {jetstream} }}\n{more}')
    until(lambda: all(map(is_healthy, servers)), 'a healthy cluster', 90)
    return servers


def create(client, name, **config):
    until(lambda: 'error' not in client.api('STREAM.CREATE.' + name, name=name, num_replicas=3, **config), name)


def store(client, subject, data='x'):
    until(lambda: '"seq"' in (client.request(subject, data) or ''), 'an acknowledgement')


def await_messages(servers, count):
    until(lambda: all(server.get('jsz')['messages'] == count for server in servers), f'{count} messages everywhere', 60)


def erased_while_away(lab, kinds):
    """The others restart too, so the replica learns of the erasure from a snapshot."""
    def has_secret(server):
        try:
            return any(b'the secret' in file.read_bytes()
                       for file in pathlib.Path(server.path + '.store').rglob('*') if file.is_file())
        except FileNotFoundError:  # the server has just deleted a file
            return True
    *others, away = servers = cluster(lab, kinds)
    client = others[0].client()
    create(client, 'S')
    for data in ('before', 'the secret', 'after'):
        store(client, 'S', data)
    await_messages(servers, 3)
    time.sleep(2)  # a follower writes the committed index with its next heartbeat
    away.stop()
    until(lambda: client.api('STREAM.MSG.DELETE.S', seq=2).get('success'), 'the erasure')
    until(lambda: not any(map(has_secret, others)), 'the others overwrite the message')
    assert has_secret(away)
    for server in servers:
        server.stop()
        server.start()
    until(lambda: not has_secret(away), 'the replica overwrites the message', 60)
    await_messages(servers, 2)


def batch_over_max_pending(lab, kinds):
    """An atomic batch is stored or refused, and no route closes for it."""
    servers = cluster(lab, kinds, ACCOUNTS + '\nmax_pending: 8MB')
    client = servers[0].client()
    create(client, 'S', allow_atomic=True)
    results = []
    for size in (5, 12):
        answers = client.subscribe(f'batch.{size}')
        for number in range(1, size + 1):
            header = f'Nats-Batch-Id: {size}\r\nNats-Batch-Sequence: {number}'
            client.publish('S', MEGABYTE, f'batch.{size}', header + '\r\nNats-Batch-Commit: 1' * (number == size))
            until(lambda: len(answers) == number, f'an answer to message {number} of {size}')
        results.append(json.loads(answers[-1].data))
    same(results[0].get('count'), 5)
    store(client, 'S')
    await_messages(servers, 6 + results[1].get('count', 0))
    assert not any('Slow Consumer' in server.log() for server in servers)
    return results[1]


def planned_stops(lab, kinds):
    """Gives the longest wait of a publisher while the leader stops, which must not include an election by timeout."""
    servers = cluster(lab, kinds)
    create(servers[0].client(), 'S')
    waits = []
    for _ in range(5):
        store(servers[0].client(), 'S')
        number = int(servers[0].client().api('STREAM.INFO.S')['cluster']['leader'][1:])
        leader, client, longest = servers[number], servers[number - 1].client(), 0
        stopping = background(leader.stop, signal.SIGTERM)
        while stopping.is_alive():
            longest = max(longest, until(lambda: '"seq"' in (client.request('S', 'x', .2) or ''), 'an acknowledgement'))
        waits.append(longest)
        leader.start()
        until(lambda: all(map(is_healthy, servers)), 'a healthy cluster', 90)
    assert max(waits) < 2, waits
    return waits


if __name__ == '__main__':
    main(__doc__, [erased_while_away, batch_over_max_pending, planned_stops], 'NNN')
