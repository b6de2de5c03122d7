#!/usr/bin/env python3
"""Mirrors and sources streams between two servers over a leaf node link, in both directions.

Each server is killed once while copies are under way. Then the origins of the sources are created anew.
"""
# case: gate=release seconds=120 cpu=27 needs=reference args=NATS_REFERENCE
import argparse
import contextlib
import random
import tempfile

from peer import free_port
from jetstream_rig import Server
from rig import wait_until

OTHER = {'hub': 'leaf', 'leaf': 'hub'}
ORIGINS = {'LOG': 'limits', 'EVENTS': 'limits', 'QUEUE': 'workqueue', 'OWN': 'interest'}
COPIES = {'LOG': 'MIRROR', 'EVENTS': 'RENAMED', 'QUEUE': 'DRAIN', 'OWN': 'TAKEN'}


def add_origin(client, side, name):
    client.add_stream(f'{name}_{side}', subjects=[f'{side}.{name}.*'], retention=ORIGINS[name])
    if name == 'OWN':
        config = dict(durable_name='C', deliver_subject='own.' + side, ack_policy='flow_control')
        client.api(f'CONSUMER.CREATE.OWN_{side}.C', stream_name='OWN_' + side, config=config)


def add_copies(client, far):
    def origin(name, **more):
        return dict(name=f'{name}_{far}', external=dict(api=f'$JS.{far}.API'), **more)
    client.add_stream('MIRROR', mirror=origin('LOG'))
    rename = dict(src=far + '.EVENTS.*', dest='renamed.{{wildcard(1)}}')
    client.add_stream('RENAMED', sources=[origin('EVENTS', subject_transforms=[rename])])
    client.add_stream('DRAIN', sources=[origin('QUEUE')])
    client.add_stream('TAKEN', sources=[origin('OWN', consumer=dict(name='C', deliver_subject='own.' + far))])


def publish(servers, sent, count):
    for side, server in servers.items():
        for _ in range(count):
            sent[side].append(random.randbytes(random.randrange(1, 2000)))
            for name in ORIGINS:
                server.client.publish(f'{side}.{name}.{random.randrange(9)}', sent[side][-1], then=id)
            server.client.settle(500)
        server.client.settle()


def compare(servers, sent, when):
    for side, far in OTHER.items():
        client, origin = servers[side].client, servers[far].client
        for copy in COPIES.values():
            wait_until(lambda: client.state(copy)['messages'] >= len(sent[far]), f'{copy} at the {side}')
            assert [each.payload for each in client.messages(copy)] == sent[far], f'{copy} at the {side} differs'
        assert list(client.messages('MIRROR')) == list(origin.messages('LOG_' + far)), 'other sequences or times'
        assert all(each.subject.startswith('renamed.') for each in client.messages('RENAMED'))
        for name in ('QUEUE', 'OWN'):
            wait_until(lambda: origin.state(f'{name}_{far}')['messages'] == 0, f'{name} at the {far} to become empty')
    print(f'{when}: {2 * len(COPIES)} copies have their {len(sent["hub"])} messages', flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('hub', help='command of the hub')
    parser.add_argument('leaf', help='command of the leaf node')
    parser.add_argument('--messages', type=int, default=1500, help='for each origin and step')
    options = parser.parse_args()
    address = f'127.0.0.1:{free_port()}'
    links = {'hub': f'listen: "{address}"', 'leaf': f'remotes: [{{ url: "nats://{address}" }}]'}
    sent = {side: [] for side in OTHER}
    with tempfile.TemporaryDirectory() as work, contextlib.ExitStack() as running:
        def start(side):
            return running.enter_context(
                Server(getattr(options, side), f'{work}/{side}', 'domain: ' + side, 'leafnodes { %s }' % links[side]))
        servers = {side: start(side) for side in OTHER}
        for side in OTHER:
            for name in ORIGINS:
                add_origin(servers[side].client, side, name)
        publish(servers, sent, options.messages)
        for side, far in OTHER.items():
            add_copies(servers[side].client, far)
        compare(servers, sent, 'at first')
        for side in OTHER:
            publish(servers, sent, options.messages)
            servers[side].kill()
            servers[side] = start(side)
            publish(servers, sent, 10)
            compare(servers, sent, f'after a kill of the {side}')
        for side in OTHER:
            for name in ORIGINS.keys() - {'LOG'}:
                servers[side].client.api(f'STREAM.DELETE.{name}_{side}')
                add_origin(servers[side].client, side, name)
        publish(servers, sent, 7)  # not 10 again: a source on nats-server would drop the jobs of the recreated queue
        compare(servers, sent, 'with new origins')


if __name__ == '__main__':
    main()
