#!/usr/bin/env python3
"""Times a mirror at full speed, a backup while publishing goes on, and what encryption and compression cost."""
import argparse
import random
import subprocess
import tempfile
import time

from harness import Server, wait_for

PUBLISH = 'bench js pub async {0} --stream {0} --batch 4000 --no-progress --msgs {1} {2}'


def timed(server, work):
    begin, cpu = time.monotonic(), server.cpu_seconds()
    work()
    return f'{time.monotonic() - begin:.2f} s, processor {server.cpu_seconds() - cpu:.2f} s'


def mirror(server, count):
    server.client.add_stream('O')
    server.client.add_stream('M', mirror={'name': 'O'})
    published = timed(server, lambda: server.nats(PUBLISH.format('O', count, '')))
    behind = timed(server, lambda: wait_for(lambda: server.client.state('M')['messages'] == count, 'the mirror'))
    return f'publishing {published}; the mirror ends later by {behind}'


def backup(server, work, count):
    """Half of each message is random, and half repeats."""
    server.client.add_stream('B')
    for _ in range(count // 1000):
        server.client.socket.sendall(b''.join(b'PUB B 1000\r\n%s\r\n' % (random.randbytes(500) * 2) for _ in range(1000)))
        server.client.publish('B', then=id)
        server.client.settle(8)
    server.client.settle()
    load = server.command('bench js pub sync B --stream B --no-progress --msgs 10000000 --sleep 1ms')
    with subprocess.Popen(load, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as publisher:
        try:
            before = server.client.state('B')['messages']
            took = timed(server, lambda: server.nats(f'stream backup B {work}/backup --no-progress'))
            return f'{took}; {server.client.state("B")["messages"] - before} publishes meanwhile'
        finally:
            publisher.kill()


def publishing(server, count, compression):
    server.client.add_stream(compression, compression=compression)
    return timed(server, lambda: server.nats(PUBLISH.format(compression, count, '--size 512')))


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('commands', nargs='+', help='commands of the servers; they take turns')
    parser.add_argument('--messages', type=int, default=1_000_000)
    parser.add_argument('--rounds', type=int, default=1)
    options = parser.parse_args()
    for command in options.commands * options.rounds:
        print(command)
        with tempfile.TemporaryDirectory() as work:
            with Server(command, work + '/plain') as server:
                print('  mirror:', mirror(server, options.messages // 2))
                print('  backup:', backup(server, work, options.messages))
            with Server(command, work + '/encrypted', 'key: secret, cipher: aes') as server:
                publishing(server, options.messages // 5, 'none')  # warms up
                for compression in ('none', 's2'):
                    print(f'  encrypted, compression {compression}:', publishing(server, options.messages // 5, compression), flush=True)


if __name__ == '__main__':
    main()
