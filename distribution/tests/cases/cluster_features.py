#!/usr/bin/env python3
"""The features of streams in an encrypted cluster, while its servers die, lose their disks and change their keys.

Each feature is a generator. It creates its streams, and then takes one step and checks it after each fault."""
# case: gate=search seconds=150 cpu=80 needs=reference args=NATS_REFERENCE
import base64
import datetime
import itertools
import json
import pathlib
import re
import shutil
import signal
import time

from links_lib import cluster_block, main, numbers, same, until

ACCOUNTS = '''accounts { A { jetstream: true, users: [{user: a, password: a}] }
                         $SYS { users: [{user: s, password: s}] } }'''
SECRET = 'the secret ' * 20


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


class Application:
    """Repeats requests until a leader answers. Its client moves away from a server before that is stopped."""

    def __init__(self, client):
        self.client = client

    def ask(self, subject, data='', header=''):
        """The first answer that is no status and no temporary error."""
        for _ in range(60):
            answer = self.client.exchange(subject, data, header, 2)
            if answer and not answer.headers.startswith('NATS/1.0 ') and '"code":503' not in answer.data:
                return answer
            time.sleep(.5)
        raise AssertionError(f'{subject}: {answer}')

    def api(self, path, **body):
        return json.loads(self.ask('$JS.API.' + path, json.dumps(body) if body else '').data)

    def store(self, subject, data=SECRET, *headers):
        answer = json.loads(self.ask(subject, data, '\r\n'.join([f'Nats-Msg-Id: {next(numbers)}', *headers])).data)
        assert 'error' not in answer, answer
        return answer

    def count(self, stream, subject='>'):
        return sum(self.api('STREAM.INFO.' + stream, subjects_filter=subject)['state'].get('subjects', {}).values())

    def await_count(self, stream, count, subject='>'):
        until(lambda: self.count(stream, subject) >= count, f'{count} messages on {subject} in {stream}', 90)
        same(self.count(stream, subject), count, stream)

    def last(self, stream, subject, part='data'):
        message = self.api('STREAM.MSG.GET.' + stream, last_by_subj=subject).get('message', {})
        return base64.b64decode(message.get(part, '')).decode()


def copies(app):
    create(app.client, 'ORIGIN', subjects=['origin.*'], allow_direct=True, compression='s2')
    create(app.client, 'MIRROR', mirror={'name': 'ORIGIN'}, mirror_direct=True, allow_direct=True)
    create(app.client, 'JOBS', retention='workqueue')
    moved = [{'src': 'origin.*', 'dest': 'copy.{{wildcard(1)}}'}]
    create(app.client, 'BOTH', sources=[{'name': 'ORIGIN', 'subject_transforms': moved}, {'name': 'JOBS'}])
    for step in itertools.count(1):
        app.store(f'origin.{step}')
        app.store('JOBS')
        app.await_count('MIRROR', step)
        app.await_count('BOTH', step, 'copy.*')
        app.await_count('BOTH', step, 'JOBS')
        until(lambda: app.count('JOBS') == 0, 'the source empties the work queue', 90)
        until(lambda: 'Nats-Stream: MIRROR' in app.ask(f'$JS.API.DIRECT.GET.ORIGIN.origin.{step}').headers,
              'the mirror answers for its origin', 90)
        yield


def counters(app):
    create(app.client, 'HITS', allow_msg_counter=True)
    create(app.client, 'SUM', allow_msg_counter=True, sources=[{'name': 'HITS'}])
    for step in itertools.count(1):
        app.store('HITS', '', 'Nats-Incr: +3')
        app.await_count('SUM', step)
        for stream in ('HITS', 'SUM'):
            same(json.loads(app.last(stream, 'HITS'))['val'], str(3 * step), stream)
        yield


def republishing(app):
    create(app.client, 'TOLD', republish={'src': '>', 'dest': 'told.>'})
    for step in itertools.count(1):
        app.count('TOLD')
        told = app.client.subscribe('told.>')
        app.store('TOLD')
        until(lambda: told, 'the republished message')
        assert f'Nats-Last-Sequence: {step - 1}\r' in told[0].headers, told
        same(len(told), 1)
        yield


def batches(app):
    """One batch is committed, and another one is still open at the fault."""
    create(app.client, 'BATCHES', allow_atomic=True)
    for step in itertools.count(1):
        app.count('BATCHES')
        for name, number in (('open', 1), ('whole', 1), ('whole', 2)):
            header = f'Nats-Batch-Id: {name}{step}\r\nNats-Batch-Sequence: {number}'
            app.ask('BATCHES', SECRET, header + '\r\nNats-Batch-Commit: 1' * (number == 2))
        app.await_count('BATCHES', 2 * step)
        yield


def expiry(app):
    """A message expires during the fault."""
    create(app.client, 'BRIEF', subjects=['brief.*'], allow_msg_ttl=True)
    for step in itertools.count(1):
        app.store('brief.kept')
        app.store('brief.gone', SECRET, 'Nats-TTL: 2s')
        yield
        until(lambda: app.count('BRIEF') == step, 'the message expires')


def schedules(app):
    """A single schedule becomes due during the fault, and a repeating one goes on."""
    create(app.client, 'PLANS', subjects=['plans.>'], allow_msg_schedules=True)
    app.store('plans.clock', SECRET, 'Nats-Schedule: @every 1s', 'Nats-Schedule-Target: plans.tick')
    for step in itertools.count(1):
        due = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(seconds=2)
        app.store('plans.once', SECRET, f'Nats-Schedule: @at {due:%Y-%m-%dT%H:%M:%SZ}', 'Nats-Schedule-Target: plans.due')
        yield
        ticks = app.count('PLANS', 'plans.tick')
        until(lambda: app.count('PLANS', 'plans.tick') > ticks, 'the next tick')
        app.await_count('PLANS', step, 'plans.due')


def features(lab, kinds):
    servers = cluster(lab, kinds, ACCOUNTS, 'key: first')
    app = Application(servers[0].client())
    running = [feature(app) for feature in (copies, counters, republishing, batches, expiry, schedules)]

    def step(at):
        app.client = at.client()
        for feature in running:
            next(feature)

    def recover():
        until(lambda: all(map(is_healthy, servers)), 'a healthy cluster', 120)

    step(servers[0])
    for number, server in enumerate(servers):
        server.stop()
        step(servers[number - 1])
        if number == 0:
            shutil.rmtree(server.path + '.store')
        server.start(server.config.replace('key: first', 'key: second, prev_key: first'))
        recover()
    for how, keys in ((signal.SIGKILL, 'key: second'), (signal.SIGTERM, 'key: second, cipher: chacha')):
        for server in servers:
            server.stop(how)
        for server in servers:
            server.start(re.sub('key: [^}]*', keys, server.config))
        recover()
        step(servers[0])
    for server in servers:
        server.stop()
        for file in pathlib.Path(server.path + '.store').rglob('*'):
            assert file.is_dir() or b'the secret' not in file.read_bytes(), file


if __name__ == '__main__':
    main(__doc__, [features], 'NNN')
