#!/usr/bin/env python3
"""What many leaf nodes cost a hub, for Natrium (N) and nats-server (R). Keep the machine quiet meanwhile.

speed.py measures the rate through one link. AGAIN is how often the 1,000 leaf nodes connect again (2).
For `small_heap`, EDGE is bin/nats-server of an edge build that has the jar of JetStream in lib/.
"""
import json
import multiprocessing
import os
import resource
import selectors
import socket
import struct
import time

import speed  # first: it puts the next three on the path
from links_checks_lib import connected
from links_lib import main, same, until
from links_leaves import leafnodes, linked, listens, nats, pair, remote, stored, with_streams

LEAVES = 1000


def s2(text):
    """The beginning of an S2 stream, with one uncompressed chunk."""
    crc = 0xffffffff
    for byte in text.encode():
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ 0x82f63b78 * (crc & 1)
    crc ^= 0xffffffff
    masked = ((crc >> 15 | crc << 17) + 0xa282ead8) & 0xffffffff
    return b'\xff\x06\x00\x00S2sTwO' + struct.pack('<II', (len(text) + 4) << 8 | 1, masked) + text.encode()


def storm(hub, greetings):
    """All leaf nodes connect at once. Returns their sockets, and the seconds until they have all interest."""
    waiting, arrivals, start = selectors.DefaultSelector(), [], time.monotonic()
    sockets = [socket.create_connection(('127.0.0.1', hub.leaf)) for _ in greetings]
    for one, greeting in zip(sockets, greetings):
        waiting.register(one, selectors.EVENT_READ, [greeting, b'INFO {"compression":"s2_auto"}\r\n'])
    while ready := waiting.select(1.5):
        for key, _ in ready:
            size = len(key.fileobj.recv(1 << 18))
            assert size, 'the hub has closed a connection'
            if key.data:
                key.fileobj.sendall(key.data.pop())
            if size > 20:  # no ping
                arrivals.append(time.monotonic())
    waiting.close()  # it would keep the sockets open for the next hub
    return sockets, arrivals[-1] - start


def status(pid):
    return open(f'/proc/{pid}/stat').read().split(')')[1].split()


def times(pid):
    """Seconds of processor time in the process itself, and in the operating system."""
    return [int(ticks) / os.sysconf('SC_CLK_TCK') for ticks in status(pid)[11:13]]


def used(server):
    """Seconds of processor time, and resident MB."""
    return sum(times(server.process.pid)), int(status(server.process.pid)[21]) * resource.getpagesize() / 1e6


def many(lab, kind, more=''):
    """A hub that has just started, and leaf nodes that say what an idle nats-server with one subscriber says."""
    resource.setrlimit(resource.RLIMIT_NOFILE, (4 * LEAVES, 4 * LEAVES))
    common = ['$SYS.REQ.USER.INFO', '$SYS.REQ.SERVER.PING.CONNZ', '$SYS.REQ.ACCOUNT.PING.CONNZ', '$SYS.REQ.ACCOUNT.PING.STATZ']
    greetings = [s2('CONNECT %s\r\n' % json.dumps({'name': f'site{n}', 'cluster': f'site{n}', 'remote_account': '$G'}) + ''.join(
        f'LS+ {subject}\r\n' for subject in (f'$LDS.{os.urandom(11).hex()}', f'commands.site{n}.>', *common))) for n in range(LEAVES)]
    hub = lab.server(kind, 'hub')
    hub.start(leafnodes(listens(hub, 'authorization { timeout: 60 }\n' + more)))
    time.sleep(2)
    before = used(hub)
    sockets, seconds = storm(hub, greetings)
    after = used(hub)
    same({one['subscriptions'] for one in hub.get('leafz')['leafs']}, {6})
    linked(hub, len(sockets))
    again = []
    for _ in range(int(os.environ.get('AGAIN', 2))):  # the network fails, and the hub runs on
        for one in sockets:
            one.close()
        linked(hub, 0)
        sockets, later = storm(hub, greetings)
        again.append(round(later, 2))
    return (f'{seconds:.2f} s, {after[0] - before[0]:.2f} s of processor time, resident {before[1]:.0f} to {after[1]:.0f} MB; '
            f'again: {again} s')


def many_isolated(lab, kind):
    return many(lab, kind, 'isolate: true')


def relay(source, sink, size):
    """Passes bytes on without a look at them. Without a source it makes them up, without a sink it drops them."""
    os.sched_setaffinity(0, [speed.FIRST if source and sink else speed.LAST])
    buffer = memoryview(bytearray(1 << 18))
    while size > 0:
        count = source.recv_into(buffer) if source else len(buffer)
        if sink:
            sink.sendall(buffer[:count])
        size -= count


def relayed(size=1 << 30):
    """Microseconds of processor time that two relays in the places of leaf node and hub take for 1 KiB."""
    with socket.create_server(('127.0.0.1', 0)) as listener:
        ends = [None, *(end for _ in range(3) for end in (socket.create_connection(listener.getsockname()), listener.accept()[0])), None]
    chain = [multiprocessing.get_context('fork').Process(target=relay, args=(*ends[n:n + 2], size)) for n in range(0, 8, 2)]
    for process in chain:
        process.start()
    chain[-1].join()
    return sum(sum(times(process.pid)) for process in chain[1:3]) / (size >> 10) * 1e6


def bounds(lab, kinds):
    """Microseconds for a message of 1 KiB, in the servers and in the operating system. The kinds take turns; use NR."""
    for mode in ('off', 's2_auto', 's2_fast'):
        both = speed.pinned(lambda: [pair(lab, kind * 2, f'compression: {mode}')[::-1] for kind in kinds])
        for servers in both:
            connected(servers)
        speed.load(both[0], '1to1-1024', float(os.environ.get('WARM', 10)))
        for servers in both * speed.ROUNDS:
            before = [times(server.process.pid) for server in servers]
            result = speed.load(servers, '1to1-1024', 1)
            own, system = (sum(times(server.process.pid)[n] - former[n] for server, former in zip(servers, before)) for n in (0, 1))
            scale = result['us_per_del'] / (own + system)
            print(f'{mode} {servers[0].kind}: {result["del_rate"]:.0f} a second, {own * scale:.2f} + {system * scale:.2f} us, '
                  f'the generator uses {result["own_util"]:.2f} of its processor', flush=True)
        print(f'two relays: {relayed():.2f} us', flush=True)


def small_heap(lab, kind):
    """The edge build stores six times its heap while the hub is down, and forwards all of it."""
    hub, site, count = lab.server(kind, 'hub'), lab.server('N', 'site'), 200_000
    with open(site.path + '.conf', 'w') as config:
        print(f'listen: 127.0.0.1:{site.port}\njetstream {{ domain: site, store_dir: "{site.path}" }}',
              leafnodes('', remote(hub.leaf, account='"$G"')), file=config, flush=True)
    site.launch([os.environ['EDGE'], '-c', config.name], env={'NATRIUM_JAVA_OPTS': '-Xmx32m'})
    site.await_start(30)
    idle, near = used(site)[1], site.client()
    until(lambda: 'error' not in near.api('STREAM.CREATE.S', name='S'), 'a stream')
    nats(lab, '-s', f'127.0.0.1:{site.port}', *f'bench js pub async S --stream S --size 1000 --msgs {count} --no-progress'.split())
    far = hub.start(with_streams('hub') + leafnodes(listens(hub))).client()
    far.api('STREAM.CREATE.ALL', name='ALL', sources=[{'name': 'S', 'external': {'api': '$JS.site.API'}}])
    seconds = until(lambda: time.sleep(.5) or stored(far, 'ALL') == count, 'all messages at the hub', 150)
    return f'forwarded in {seconds} s, resident {idle:.0f} to {used(site)[1]:.0f} MB'


if __name__ == '__main__':
    main(__doc__, [many, many_isolated, bounds, small_heap], 'R,N')
