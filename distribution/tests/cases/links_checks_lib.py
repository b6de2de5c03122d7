"""What has to hold between any servers that are connected, by routes or by gateways."""
import contextlib
import itertools
import json
import signal
import threading
import time

from links_lib import background, numbers, same, settle, until

ACCOUNTS = '''
accounts {
  A { users: [{user: a, password: a}], jetstream: enabled
      exports: [{stream: "feed.>"}, {service: "service.>", allow_trace: true},
                {service: timed, latency: {sampling: 100, subject: latency}}] }
  B { users: [{user: b, password: b}]
      imports: [{stream: {account: A, subject: "feed.>"}, prefix: from}, {service: {account: A, subject: "service.>"}},
                {service: {account: A, subject: timed}}, {service: {account: SYS, subject: "$SYS.DEBUG.SUBSCRIBERS"}}] }
  FEW { users: [{user: few, password: few}], limits: {max_connections: 2} }
  SYS { users: [{user: sys, password: sys}], exports: [{service: "$SYS.DEBUG.SUBSCRIBERS"}] }
}
system_account: SYS
'''
JETSTREAM = 'jetstream { store_dir: STORE, max_file: 1GB, max_mem: 64MB }\n'


def connected(servers, user='a'):
    clients = [server.client(user) for server in servers]
    settle(*clients)
    return clients


def once_and_in_order(servers):
    clients = connected(servers)
    inboxes = [client.subscribe(subject) for client in clients for subject in ('order.*', 'order.>')]
    settle(*clients)
    sent = [str(n) * (150000 if n == 100 else 1) for n in range(300)]
    for (n, data), (at, client) in itertools.product(enumerate(sent), enumerate(clients)):
        client.publish(f'order.{at}', data, reply='back' * (n % 3 == 0), header='A: b' * (n % 2))
    settle(*clients)
    expected = [(data, 'back' * (n % 3 == 0), n % 2 == 1) for n, data in enumerate(sent)]
    for inbox, at in itertools.product(inboxes, range(len(clients))):
        same([(m.data, m.reply, 'A: b' in m.headers) for m in inbox if m.subject == f'order.{at}'], expected)
    for client in clients:
        client.close()


def requests(servers):
    clients, importers = connected(servers), connected(servers, 'b')
    for at, client in enumerate(clients):
        client.serve(f'service.{at}.plain', str(at))
        client.serve(f'service.{at}.queue q', str(at))
    settle(*clients)
    for (n, client), at, kind in itertools.product(enumerate(clients + importers), range(len(servers)), ('plain', 'queue')):
        for _ in range(5):
            same(client.request(f'service.{at}.{kind}'), str(at), f'client {n} asks {kind} at {at}')


def replies_reach_observers(servers):
    clients = connected(servers)
    clients[-1].serve('observed')
    seen = [client.subscribe('_INBOX.>') for client in clients]
    settle(*clients)
    same([client.request('observed') for client in clients], ['ok'] * len(clients))
    settle(*clients)
    same([len(inbox) for inbox in seen], [len(clients)] * len(clients))
    for client in clients:
        client.close()


def stream_imports(servers):
    clients, importers = connected(servers), connected(servers, 'b')
    plain = [client.subscribe('from.feed.*') for client in importers]
    queue = importers[-1].subscribe('from.feed.* q')
    settle(*importers)
    settle(*clients)
    for client in clients:
        client.publish('feed.x')
    settle(*clients)
    settle(*importers)
    for inbox in plain + [queue]:
        same([message.subject for message in inbox], ['from.feed.x'] * len(servers))


def latency(servers):
    clients, importers = connected(servers), connected(servers, 'b')
    clients[-1].serve('timed')
    reports = clients[0].subscribe('latency')
    settle(*clients)
    for n, importer in enumerate(importers):
        importer.request('timed')
        until(lambda: len(reports) > n, f'a report of the request at {n}', 5)
    same([json.loads(report.data)['status'] for report in reports], [200] * len(servers))


def traces(servers):
    clients = connected(servers)
    inboxes = [client.subscribe('service.traced') for client in clients]
    for at, client in enumerate(clients + connected(servers, 'b')):
        events = client.subscribe(f'trace.{at}')
        settle(*clients)
        client.publish('service.traced', header=f'Nats-Trace-Dest: trace.{at}\r\nNats-Trace-Only: true')
        until(lambda: len(events) >= len(servers), f'an event of each server for client {at}', 5)
        same(sorted(json.loads(event.data)['server']['name'] for event in events), sorted(s.name for s in servers))
        same(sum(json.loads(event.data).get('hops', 0) for event in events), len(servers) - 1, 'hops')
    same(sum(inboxes, []), [], 'delivered')


def account_limits(servers):
    system = connected(servers, 'sys')
    inside = [server.client('few') for server in (servers[0], servers[-1])]
    time.sleep(.5)
    settle(*system)
    for server in servers:
        assert server.client('few').errors, f'{server.name} took a third connection'
    inside[0].close()
    until(lambda: not servers[-1].client('few').errors, 'room again', 5)


def subscriber_counts(servers):
    clients = connected(servers, 'b')
    for client in clients:
        client.subscribe('counted')
    settle(*clients)
    same([client.request('$SYS.DEBUG.SUBSCRIBERS', 'counted') for client in clients], [str(len(servers))] * len(servers))


def server_counts(servers):
    for client in connected(servers, 'sys'):
        ask = f'$SYS.REQ.SERVER.{client.info["server_id"]}.STATSZ'
        until(lambda: json.loads(client.request(ask))['statsz'].get('active_servers') == len(servers), 'active_servers', 12)


def shares(publisher, members, count=600):
    """How many messages each member of a queue group gets, which are at the given servers."""
    clients, subject = connected([publisher] + members), f'work.{next(numbers)}'
    inboxes = [client.subscribe(subject + ' q') for client in clients[1:]]
    settle(*clients)
    for _ in range(count):
        clients[0].publish(subject)
    settle(*clients)
    same(sum(map(len, inboxes)), count, 'messages of a queue group')
    return [len(inbox) for inbox in inboxes]


def everything(servers):
    failures = []
    for check in (once_and_in_order, requests, replies_reach_observers, stream_imports, latency, traces, account_limits,
                  subscriber_counts, server_counts):
        try:
            check(servers)
        except AssertionError as failure:
            failures.append(f'{check.__name__}: {failure}')
    assert not failures, failures


def use_stream(client, name, **config):
    """Creates a stream, writes to it, and reads it by pull and by push."""
    until(lambda: 'error' not in client.api(f'STREAM.CREATE.{name}', name=name, subjects=[name], **config), 'stream', 60)
    until(lambda: '"seq"' in (client.request(name, 'one') or ''), 'stored')
    pushed = client.subscribe(f'push.{name}')
    for consumer, more in (('pull', {}), ('push', {'deliver_subject': f'push.{name}'})):
        until(lambda: 'error' not in client.api(f'CONSUMER.CREATE.{name}.{consumer}', stream_name=name, config={
            'durable_name': consumer, 'ack_policy': 'explicit', **more}), 'consumer')
    until(lambda: client.request(f'$JS.API.CONSUMER.MSG.NEXT.{name}.pull', '1') == 'one', 'pulled', 10)
    until(lambda: pushed, 'pushed')
    same((pushed[0].subject, pushed[0].reply[:8], '@' in pushed[0].reply), (name, '$JS.ACK.', False))
    same(client.request(pushed[0].reply, '+ACK'), '', 'confirmation of the ack')
    answers = client.subscribe(f'answers.{name}')
    for _ in range(10):
        client.publish(f'$JS.API.STREAM.INFO.{name}', reply=f'answers.{name}')
    until(lambda: len(answers) >= 10, 'answers')
    time.sleep(.3)
    same(len(answers), 10, 'answers to ten requests')


def survive(fault, servers, cables):
    """The last server suffers a fault under traffic. All its links run through the cables, and ping each second."""
    victim, clients, done = servers[-1], connected(servers), threading.Event()
    inboxes = [client.subscribe('count.*') for client in clients]
    leaver = servers[0].client()
    leaver.subscribe('former')
    settle(*clients)

    def count(at, client):
        with contextlib.suppress(OSError):  # its server is killed
            for n in itertools.takewhile(lambda _: not done.wait(.01), itertools.count()):
                client.publish(f'count.{at}', str(n))
    for at, client in enumerate(clients):
        background(count, at, client)
    time.sleep(.3)
    with fault(victim, cables, clients):
        leaver.close()
    start, asker = time.monotonic(), victim.client()
    settle(*clients[:-1], asker)
    refusals = asker.subscribe('refusals')
    until(lambda: asker.publish('former', reply='refusals') or refusals, 'former interest is gone')
    healed = time.monotonic() - start
    done.set()
    for inbox, at in itertools.product(inboxes, range(len(servers))):
        got = [int(message.data) for message in inbox if message.subject == f'count.{at}']
        same(got, sorted(set(got)), 'once and in order')
    once_and_in_order(servers)
    return f'interest exact {healed:.1f} s after healing'


@contextlib.contextmanager
def killed(victim, cables, clients):
    victim.stop()
    yield
    time.sleep(4)
    victim.start()


@contextlib.contextmanager
def paused(victim, cables, clients):
    victim.process.send_signal(signal.SIGSTOP)
    yield
    time.sleep(6)
    victim.process.send_signal(signal.SIGCONT)


@contextlib.contextmanager
def partitioned(victim, cables, clients):
    for cable in cables:
        cable.frozen = True
    yield
    time.sleep(8)
    for cable in cables:
        cable.frozen = False


@contextlib.contextmanager
def slow(victim, cables, clients):
    clients[-1].subscribe('flood', lambda message: None)
    settle(*clients)
    for cable in cables:
        cable.delay = .1
    for _ in range(1500):
        clients[0].publish('flood', 'x' * 60000)
    yield
    clients[0].flush()
    for cable in cables:
        cable.delay = 0


@contextlib.contextmanager
def half_open(victim, cables, clients):
    for cable in cables:
        cable.half_open()
    yield


def faults(build):
    """A scenario for each fault; `build` gives servers and cables for `survive`."""
    def scenario(fault):
        def run(lab, kinds):
            return survive(fault, *build(lab, kinds))
        run.__name__ = fault.__name__
        return run
    return [scenario(fault) for fault in (killed, paused, partitioned, slow, half_open)]
