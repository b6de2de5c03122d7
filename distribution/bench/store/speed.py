#!/usr/bin/env python3
"""Times a mirror at full speed, a backup while publishing goes on, and what encryption and compression cost."""
import argparse
import contextlib
import functools
import os
import random
import subprocess
import sys
import tempfile
import time

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), '..', '..', 'tests', 'rig'))
from jetstream_rig import Server
from rig import wait_until

PUBLISH = 'bench js pub async {0} --stream {0} --batch 4000 --no-progress --msgs {1} {2}'


def timed(server, work):
    begin, cpu = time.monotonic(), server.cpu_seconds()
    work()
    return f'{time.monotonic() - begin:.2f} s, processor {server.cpu_seconds() - cpu:.2f} s'


def mirror(server, count):
    """The time until the origin and its mirror have all messages."""
    def work():
        server.nats(PUBLISH.format('O', count, ''))
        lags.append(count - server.client.state('M')['messages'])
        wait_until(lambda: server.client.state('M')['messages'] == count, 'the mirror')
    lags = []
    server.client.add_stream('O')
    server.client.add_stream('M', mirror={'name': 'O'})
    took = timed(server, work)
    for name in 'MO':
        server.client.api('STREAM.DELETE.' + name)
    return f'{took}; it lacked {lags[0]} messages when the publisher ended'


def fill(server, count):
    """Half of each message is random, and half repeats."""
    server.client.add_stream('B')
    payloads = [random.randbytes(500) * 2 for _ in range(5000)]  # more than a window of S2
    for _ in range(count // len(payloads)):
        server.client.send(b''.join(b'PUB B 1000\r\n%s\r\n' % each for each in payloads))
        server.client.publish('B', then=id)
        server.client.settle(1)
    server.client.settle()
    os.sync()


def save(server, folder):
    """The command line decompresses the backup to count its bytes, and writes it to a file."""
    server.nats(f'stream backup B {folder}/backup --no-progress')


def discard(server, _):
    """A client that only confirms the chunks shows what the server takes."""
    def take(chunk):
        if chunk.reply:
            client.publish(chunk.reply)
        elif not chunk.payload:
            ends.append(chunk.headers)
    client, ends = server.client, []
    inbox = f'{client.prefix}.backup.{next(client.numbers)}'
    client.subscribe(inbox, take)
    client.api('STREAM.SNAPSHOT.B', deliver_subject=inbox)
    while not ends:
        client.step()
    assert ends[0].startswith(b'NATS/1.0 204'), ends


def backups(server, _):
    return ''.join(f'\n  {receive.__name__}: {backup(server, receive)}' for receive in (save, discard))


def backup(server, receive):
    load = server.command('bench js pub sync B --stream B --no-progress --msgs 10000000 --sleep 1ms')
    with (tempfile.TemporaryDirectory() as work,
          subprocess.Popen(load, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as publisher):
        try:
            before = server.client.state('B')['messages']
            took = timed(server, lambda: receive(server, work))
            return f'{took}; {server.client.state("B")["messages"] - before} publishes meanwhile'
        finally:
            publisher.kill()


def publishing(server, count, compression='none'):
    server.client.add_stream(compression, compression=compression)
    return timed(server, lambda: server.nats(PUBLISH.format(compression, count, '--size 512')))


# what is timed, with how many messages, and the keys of the block jetstream
MODES = {
    'mirror': (mirror, 250_000, ''),
    'backup': (backups, 1_000_000, ''),
    'plain': (publishing, 150_000, ''),
    'aes': (publishing, 150_000, 'key: secret, cipher: aes'),
    'chacha': (publishing, 150_000, 'key: secret, cipher: chacha'),
    'compressed': (functools.partial(publishing, compression='s2'), 150_000, ''),
}


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('commands', nargs='+', help='commands of the servers; they take turns')
    parser.add_argument('--modes', nargs='+', choices=MODES, default=MODES)
    parser.add_argument('--rounds', type=int, default=3, help='with the same servers; a JVM compiles during the first')
    options = parser.parse_args()
    for mode in options.modes:
        measure, count, keys = MODES[mode]
        with tempfile.TemporaryDirectory() as work, contextlib.ExitStack() as running:
            servers = [running.enter_context(Server(command, f'{work}/{number}', keys))
                       for number, command in enumerate(options.commands)]
            if measure is backups:
                for server in servers:
                    fill(server, count)
            for command, server in list(zip(options.commands, servers)) * options.rounds:
                print(f'{mode}, {command}: {measure(server, count)}', flush=True)


if __name__ == '__main__':
    main()
