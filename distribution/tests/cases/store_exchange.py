#!/usr/bin/env python3
"""Moves streams from a nats-server to Natrium and back, and compares every message and consumer.

The ways are `nats stream backup` and `restore` in both directions, and `natrium import-store`.
"""
# case: gate=release seconds=67 cpu=20 needs=nats,reference args=NATS_REFERENCE
import argparse
import hashlib
import os
import random
import subprocess
import tempfile
import time

from peer import check, done
from jetstream_rig import Server
from rig import wait_until

HOUR = 3600 * 10**9
STREAMS = {
    'PLAIN': {},
    'PACKED': dict(compression='s2', max_bytes=120_000),
    'KEYS': dict(max_msgs_per_subject=2, discard='new'),
    'LAST': dict(max_msgs=100, first_seq=10**12),
    'QUEUE': dict(retention='workqueue'),
    'WANTED': dict(retention='interest'),
    'PURGED': {},
    'SEALED': {},
}
CONSUMER = 'long-name-' * 12 + 'ü'


def fill(client, dice):
    for name, config in STREAMS.items():
        created = client.add_stream(name, subjects=[name + '.>'], **config)['config']
        client.add_consumer(name, CONSUMER, ack_wait=HOUR, max_deliver=3)
        for number in range(600):
            headers = {'Nats-Msg-Id': number} if number % 3 == 0 else None
            payload = dice.randbytes(number % 70) * dice.choice([1, 20])
            client.publish(f'{name}.{dice.randrange(40)}', payload, headers, then=id)
        client.settle()
        sequences = [each.sequence for each in client.messages(name)]
        for sequence in dice.sample(sequences[:-1], 10) + sequences[-1:]:
            client.api('STREAM.MSG.DELETE.' + name, seq=sequence, no_erase=sequence % 2 == 0)
        client.api('STREAM.PURGE.' + name, filter='' if name == 'PURGED' else name + '.7')
        for answers in ([b'+ACK', b'-NAK', b'+WPI'], [b'+ACK', b'+WPI']):
            for message in client.fetch(name, CONSUMER, 20):
                client.request(message.reply, dice.choice(answers))
        if name == 'SEALED':
            client.api('STREAM.UPDATE.SEALED', **{**created, 'sealed': True})
    client.add_stream('EMPTY')


def add_source(client):
    """Not for backups: a restored origin is a new one, and both servers copy it again."""
    client.add_stream('SOURCED', sources=[{'name': 'PLAIN'}])
    wait_until(lambda: client.state('SOURCED')['messages'] == client.state('PLAIN')['messages'], 'the source')


def add_ignored_rollups(client):
    """A stream that allows rollups only since it has copied some."""
    client.add_stream('CARTS', subjects=['cart'], allow_rollup_hdrs=True)
    config = client.add_stream('HISTORY', sources=[{'name': 'CARTS'}])['config']
    for count in (1, 2, 3):
        client.publish('cart', b'all', {'Nats-Rollup': 'sub'}, then=id)
        client.settle()
        wait_until(lambda: client.state('HISTORY')['messages'] == count, 'the source')
    client.api('STREAM.UPDATE.HISTORY', **{**config, 'sources': [], 'subjects': ['history'], 'allow_rollup_hdrs': True})


def describe(client):
    """Everything that has to stay as it is."""
    found = {}
    for name in client.api('STREAM.NAMES')['streams']:
        info = client.api('STREAM.INFO.' + name)
        found[name, 'config'] = {key: value for key, value in info['config'].items()
                                 if key not in ('metadata', 'max_consumers')}
        found[name, 'state'] = [info['state'][key] for key in ('messages', 'bytes', 'last_seq')]
        digest = hashlib.sha256()
        for message in client.messages(name):
            digest.update(repr(message[:-1]).encode() + message.payload)
        found[name, 'messages'] = digest.hexdigest()
        if name in STREAMS:
            info = client.api(f'CONSUMER.INFO.{name}.{CONSUMER}')
            found[name, 'consumer'] = ([info[key] for key in ('num_ack_pending', 'num_redelivered', 'num_pending')],
                                       [info[key]['consumer_seq'] for key in ('delivered', 'ack_floor')],
                                       info['delivered']['consumer_seq'] and info['delivered']['stream_seq'])
    return found


def compare(way, expected, client):
    found = describe(client)
    different = {key: (value, found.get(key)) for key, value in expected.items() if found.get(key) != value}
    check(f'{way}, all {len(expected)} facts are the same', not different, different or '')


def move(source, target, folder):
    for name in source.client.api('STREAM.NAMES')['streams']:
        source.nats(f'stream backup {name} {folder}/{name} --no-progress')
        target.nats(f'stream restore {folder}/{name} --no-progress')


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('natrium', help='command of Natrium')
    parser.add_argument('reference', help='command of nats-server')
    parser.add_argument('--format', default='archive', help='tar if the reference is 2.14 or older')
    parser.add_argument('--megabytes', type=int, default=20, help='size of one more stream for the import')
    parser.add_argument('--kill', action='store_true', help='import the store of a killed nats-server')
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as work:
        with Server(options.reference, work + '/first') as first:
            fill(first.client, random.Random(1))
            add_ignored_rollups(first.client)
            expected = describe(first.client)
            with Server(options.natrium, work + '/natrium', 'key: secret') as natrium:
                move(first, natrium, work + '/there')
                compare('restored by Natrium', expected, natrium.client)
                natrium.kill()
            with (Server(options.natrium, work + '/natrium', f'key: secret, backup_format: {options.format}') as natrium,
                  Server(options.reference, work + '/second') as second):
                move(natrium, second, work + '/back')
                compare('restored by nats-server', expected, second.client)
            add_source(first.client)
            first.client.add_stream('LARGE', subjects=['large.*'])
            for number in range(options.megabytes * 256):
                first.client.publish(f'large.{number % 1000}', random.randbytes(4096), then=id)
                first.client.settle(500)
            first.client.settle()
            if options.kill:
                expected = describe(first.client)
                first.kill()
            else:
                first.client.api('STREAM.PURGE.SOURCED')  # now only sources.db knows how far it is
                expected = describe(first.client)
        begin = time.monotonic()
        subprocess.run([options.natrium, 'import-store', work + '/first'], check=True, env={**os.environ, 'LC_ALL': 'C'})
        print(f'the import took {time.monotonic() - begin:.1f} s')
        with Server(options.natrium, work + '/first') as natrium:
            compare('imported', expected, natrium.client)
    done()


if __name__ == '__main__':
    main()
