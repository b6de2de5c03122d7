#!/usr/bin/env python3
"""Measures what monitoring costs with 10,000 connections. Linux; Python 3 and its standard library only.

  monitoring_cost.py REFERENCE_EXE EXE

Prints the time of /metrics beside that of /connz (all connections) and /varz of the reference, in turn.
"""
import http.client
import multiprocessing
import os
import resource
import statistics
import sys
import time

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), '..', 'tests', 'cases'))
from monitoring_fields import Server
from rig import Connection

CONNECTIONS = 10_000


def hold(server, connected):
    """Runs in a process of its own, which has descriptors enough for one server's clients."""
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    for i in range(CONNECTIONS):
        client = Connection(server.port)
        client.send(b'CONNECT {"user":"app","pass":"pw","verbose":false}\r\nSUB s.%d 1\r\nPING\r\n' % i)
        server.clients.append(client)
        if i % 200 == 199:
            while client.frame() != 'PONG':
                pass
    connected.set()
    time.sleep(600)


def seconds(server, *paths):
    peer = http.client.HTTPConnection(server.url.split('//')[1])
    peer.connect()
    began = time.perf_counter()
    for path in paths:
        peer.request('GET', path)
        answer = peer.getresponse()
        assert answer.read() and answer.status == 200, path
    return time.perf_counter() - began


def measure(reference, own):
    for done in range(0, 1000, 200):
        pairs = [(seconds(own, '/metrics'), seconds(reference, '/connz?limit=20000', '/varz')) for _ in range(9)]
        here, there = (statistics.median(column) for column in zip(*pairs))
        print('after %d scrapes: %.1f ms beside %.1f ms, ratio %.3f' % (done, here * 1e3, there * 1e3, here / there))
        seconds(own, *['/metrics'] * 191)


def main():
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    servers = [Server(executable, 'authorization { timeout: 30 }') for executable in sys.argv[1:3]]
    forking = multiprocessing.get_context('fork')
    try:
        for server in servers:
            server.load()
            connected = forking.Event()
            forking.Process(target=hold, args=(server, connected), daemon=True).start()
            assert connected.wait(120)
        time.sleep(3)  # until the first ping of each client is over
        measure(*servers)
    finally:
        for server in servers:
            server.stop()


if __name__ == '__main__':
    main()
