#!/usr/bin/env python3
"""Records a fixture for RestoreTest: record_archive_fixture.py SERVER NAME

NAME.zip gets an encrypted store_dir and its archive. The server needs the plugin store-s3.
"""
import os
import shutil
import sys
import tempfile
import time

from jetstream_rig import Server

with tempfile.TemporaryDirectory() as work:
    os.makedirs(work + '/all/archive')
    archive = f'directory: "{work}/all/archive", accounts: "*", chunk_size: 150KB, upload_delay: "1s"'
    with Server(sys.argv[1], work + '/store', 'key: fixture', f'plugins {{ store-s3 {{ archives {{ cold {{ {archive} }} }} }} }}') as server:
        client = server.client
        client.add_stream('S', subjects=['s.>'], compression='s2', metadata={'natrium.archive': 'cold', 'natrium.local_bytes': '0'})
        for sequence in range(1, 2001):
            client.request(f's.{sequence % 5}', b'<%d>' % sequence * 30)
            if sequence == 1200:  # a checkpoint follows the erasure, and records follow that
                time.sleep(5)
                client.api('STREAM.MSG.DELETE.S', seq=4)
                time.sleep(5)
        time.sleep(10)
    shutil.move(work + '/store', work + '/all')
    shutil.make_archive(sys.argv[2], 'zip', work + '/all')
