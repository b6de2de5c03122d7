#!/usr/bin/env python3
"""Records a fixture for FixtureStoresTest: record_fixture.py SERVER NAME [KEYS-OF-JETSTREAM]

NAME.zip gets the store_dir of a server, Natrium or nats-server, and a backup that it has made.
"""
import shutil
import sys
import tempfile
import time

from jetstream_rig import Server

CENTURY = 100 * 365 * 86400 * 10**9

with tempfile.TemporaryDirectory() as work:
    with Server(sys.argv[1], work + '/store', ' '.join(sys.argv[3:])) as server:
        client = server.client
        client.add_stream('S', subjects=['s.*'], compression='s2', max_msgs_per_subject=50, max_bytes=100_000)
        client.add_consumer('S', 'C', ack_wait=CENTURY)
        for sequence in range(1, 101):
            client.request('s.few' if sequence <= 5 else 's.many', b'%d ' % sequence * 150, {'Number': sequence})
        client.api('STREAM.MSG.DELETE.S', seq=4)
        if 'natrium' in sys.argv[2]:  # enough for the log to be sealed, and for a run of message ids
            client.add_stream('F', subjects=['f'], metadata={'natrium.compression': 'zstd'}, duplicate_window=CENTURY)
            for sequence in range(1, 5001):
                client.request('f', b'%5d' % sequence * 200, {'Nats-Msg-Id': sequence})
            client.add_stream('A', subjects=['a.*'])  # its segments are adopted
            for sequence in range(1, 901):
                client.request('a.%d' % (sequence % 3), b'%5d' % sequence * 8000, {'Number': sequence})
            client.api('STREAM.MSG.DELETE.A', seq=500, no_erase=True)
        time.sleep(10)  # Natrium seals its log
        client.api('STREAM.MSG.DELETE.S', seq=100, no_erase=True)
        for message, answer in zip(client.fetch('S', 'C', 3), [b'+WPI', b'+ACK', b'-NAK']):
            client.request(message.reply, answer)
        client.fetch('S', 'C', 1)
        server.nats(f'stream backup S {work}/store/backup --no-progress')
    shutil.make_archive(sys.argv[2], 'zip', work + '/store')
