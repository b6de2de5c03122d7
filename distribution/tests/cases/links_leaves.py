#!/usr/bin/env python3
"""Leaf nodes between Natrium (N) and nats-server (R). The first letter is the hub, the second its leaf node.

With --kinds RR each scenario but `responder` shows that it expects what nats-server does. Several of them need the nats
command line, on the PATH or in NATS_CLI.
"""
# case: gate=release seconds=44 cpu=12 needs=openssl,nats,reference part=faults args="NATS_REFERENCE killed paused partitioned --kinds NN"
# case: gate=search seconds=400 cpu=200 needs=openssl,nats,reference part=NN args="NATS_REFERENCE --kinds NN"
# case: gate=search seconds=400 cpu=200 needs=openssl,nats,reference part=NR args="NATS_REFERENCE --kinds NR"
# case: gate=search seconds=400 cpu=200 needs=openssl,nats,reference part=RN args="NATS_REFERENCE --kinds RN"
import base64
import collections
import contextlib
import itertools
import json
import os
import select
import signal
import socket
import ssl
import subprocess
import time

import links_checks_lib as checks
from links_lib import Cable, background, cluster_block, free_port, hang_up, main, numbers, same, settle, until
from peer import Key
from rig import http_get

USERS = '''accounts { A { users: [{user: a, password: a} %s], %s }, B { users: [{user: b, password: b}], %s }
  SYS { users: [{user: sys, password: sys}] } }
system_account: SYS
authorization { timeout: 10 }
'''
PLAIN = USERS % ('', '', '')


def listens(server, more=''):
    patience = '' if 'authorization' in more else 'authorization { timeout: 10 }'
    return f'listen: 127.0.0.1:{server.leaf}\n{patience}\n{more}\n'


def remote(port, more='', login='a:a@', account='A', scheme='nats'):
    return f'{{ url: "{scheme}://{login}localhost:{port}", account: {account}, first_info_timeout: "10s"\n{more} }}'


def leafnodes(block='', *remotes):
    return f'\nleafnodes {{ reconnect: "200ms"\n{block}\nremotes: [{", ".join(remotes)}] }}\n'


def cluster(name, own, *members):
    return '\n' + cluster_block(name, own.route, (one.route for one in members if one is not own))


def linked(server, count=1):
    return until(lambda: server.get('leafz')['leafnodes'] == count, f'{count} connections at {server.name}')


def servers(lab, kinds):
    return lab.server(kinds[0], 'hub'), lab.server(kinds[1], 'leaf')


def pair(lab, kinds, fields=''):
    """A hub and its leaf node, with the same fields at the listener and at the remote."""
    hub, leaf = servers(lab, kinds)
    return [hub.start(PLAIN + leafnodes(listens(hub, fields))), leaf.start(PLAIN + leafnodes('', remote(hub.leaf, fields)))]


def cabled(lab, kinds):
    hub, leaf = servers(lab, kinds)
    cable, pings = Cable(lab, hub.leaf), 'ping_interval: "1s", ping_max: 3'
    hub.start(PLAIN + leafnodes(listens(hub, pings + ', no_advertise: true')))
    return [hub, leaf.start(PLAIN + leafnodes(pings, remote(cable.port)))], [cable]


def exchanges(one, other):
    """Small and large messages pass both ways, whole and in order."""
    subject = f'data.{next(numbers)}'
    bodies = [str(n) * (n % 50) for n in range(500)] + [os.urandom(400_000).hex()] * 4
    for sender, receiver, way in ((one, other, '.down'), (other, one, '.up')):
        got = receiver.subscribe(subject + way)
        settle(one, other)
        for n, body in enumerate(bodies):
            sender.publish(subject + way, body, header='K: v' * (n % 2))
        until(lambda: len(got) == len(bodies), 'all messages')
        same([(m.data, 'K: v' in m.headers) for m in got] == [(body, n % 2) for n, body in enumerate(bodies)], True)


def core(lab, kinds):
    """Messages, requests, mappings, imports on both sides, monitoring, kill and pause."""
    sharing = USERS % ('', '''imports: [{stream: {account: B, subject: "news.>"}, prefix: at.SIDE}
      {service: {account: B, subject: ask}, to: ask.SIDE}]
      exports: [{stream: "up.>"}, {service: work}], mappings { "old.SIDE": "new.SIDE" }''',
                       '''exports: [{stream: "news.>"}, {service: ask}]
      imports: [{stream: {account: A, subject: "up.>"}}, {service: {account: A, subject: work}}]''')
    hub, leaf = servers(lab, kinds)
    pings = 'ping_interval: "1s", ping_max: 15'
    hub.start(sharing.replace('SIDE', 'hub') + leafnodes(listens(hub, pings)))
    events = hub.client('sys').subscribe('$SYS.ACCOUNT.A.CONNECT')
    leaf.start(sharing.replace('SIDE', 'leaf') + leafnodes(pings, remote(hub.leaf)))
    exchanges(hub.client(), leaf.client())
    for near, far in ((hub, leaf), (leaf, hub)):
        here, there, other = near.client(), far.client(), near.client('b')
        news, up, mapped = there.subscribe('at.>'), other.subscribe('up.*'), here.subscribe(f'new.{near.name} q')
        other.subscribe('ask', lambda request: other.publish(request.reply, request.headers))
        there.serve('work q', far.name)
        other.flush()
        settle(here, there)
        other.publish('news.1')
        there.publish('up.1')
        there.publish('old.' + near.name)
        same([other.request('work') for _ in range(50)], [far.name] * 50, 'a service behind the link')
        assert '"acc":"A"' in there.request('ask.' + near.name)
        same([m.subject for m in news + up + mapped], [f'at.{near.name}.news.1', 'up.1', 'new.' + near.name])
        traces = here.subscribe('traces')
        here.publish('at.traced', header='Nats-Trace-Dest: traces')
        until(lambda: sorted(json.loads(m.data)['events'][0]['kind'] for m in traces) == [0, 4], 'a trace of each server')
        for client in (here, there, other):
            client.close()
        shown, = near.get('leafz?subs=1')['leafs']
        same((shown['name'], shown['is_spoke'], shown['account']), (far.name, near is leaf, 'A'))
        same(sorted(shown), 'account compression id in_bytes in_msgs ip is_spoke name out_bytes out_msgs port rtt '
                            'subscriptions subscriptions_list'.split())
        same((near.get('varz')['leafnodes'], near.get('leafz?acc=B')['leafnodes']), (1, 0))
        assert 'Leafnode' in [one['kind'] for one in near.get('connz?acc=A')['connections']]
    assert 'Leafnode' in [json.loads(event.data)['client']['kind'] for event in events]
    same(leaf.get('healthz?leaf-remotes-connected=1')['status'], 'ok')
    for paused, waiting in ((hub, leaf), (leaf, hub)):
        paused.process.send_signal(signal.SIGSTOP)
        linked(waiting, 0)
        paused.process.send_signal(signal.SIGCONT)
        settle(hub.client(), leaf.client())
    hub.stop()
    linked(leaf, 0)
    same(http_get(leaf.http, '/healthz?leaf-remotes-connected=1')[0], 503)
    settle(hub.start().client(), leaf.client())
    leaf.stop()
    linked(hub, 0)


def permissions(lab, kinds):
    """The user's permissions and the remote's denies together; a half-open connection is replaced."""
    hub, leaf = servers(lab, kinds)
    cable = Cable(lab, hub.leaf)
    hub.start(USERS % (''', {user: l, password: l, permissions: {publish: {allow: ["settle.>", "x.up.>"], deny: x.up.no}
      subscribe: {allow: ["settle.>", "x.down.>"], deny: x.down.no}}}''', '', '') + leafnodes(listens(hub)))
    leaf.start(PLAIN + leafnodes('', remote(cable.port, 'deny_imports: x.down.own, deny_exports: x.up.own', 'l:l@')))
    clients = {'hub': hub.client(), 'leaf': leaf.client()}
    got = {side: client.subscribe('x.>') for side, client in clients.items()}
    subjects = [f'x.{way}.{end}' for way in ('up', 'down') for end in ('yes', 'no', 'own')]
    for client, subject in itertools.product(clients.values(), subjects):
        client.subscribe(subject)
    settle(*clients.values())
    first = hub.get('leafz')['leafs'][0]['id']
    for (side, client), subject in itertools.product(clients.items(), subjects):
        client.publish(subject, side)
    settle(*clients.values())
    same([m.subject for side in got for m in got[side] if m.data != side], ['x.up.yes', 'x.down.yes'])
    same(hub.get('leafz')['leafs'][0]['id'], first, 'the connection')
    cable.half_open()
    until(lambda: [one['id'] > first for one in hub.get('leafz')['leafs']] == [True], 'one new connection')
    settle(*clients.values())


def restricted(lab, kinds):
    """A leaf node with few permissions answers imported services and feeds a source and a consumer, also behind a route."""
    hub, leaf = servers(lab, kinds)
    second = lab.server(kinds[0], 'second')
    users = USERS % (', {user: l, password: l, permissions: {publish: ["settle.>", "_INBOX.>", "_R_.>", "$JS.>", "$JSC.R.>"]}}',
                     'jetstream: on, exports: [{service: work}]', 'imports: [{service: {account: A, subject: work}}]')
    for server in (hub, second):
        server.start(users + 'jetstream { store_dir: STORE, domain: hub }' + cluster('H', server, hub, second)
                     + leafnodes(listens(server)))
    down = leaf.start(with_streams('leaf') + leafnodes('', remote(hub.leaf, login='l:l@'))).client()
    down.serve('work')
    until(lambda: 'error' not in down.api('STREAM.CREATE.local', name='local'), 'a stream')
    down.request('local', 'stored')
    for server in (hub, second):
        up = server.client()
        up.subscribe('>')
        pushed = up.subscribe('_INBOX.' + server.name)
        settle(up, down)
        same(server.client('b').request('work'), 'ok', 'an imported service')
        up.request('$JS.leaf.API.CONSUMER.CREATE.local',
                   json.dumps({'stream_name': 'local', 'config': {'deliver_subject': '_INBOX.' + server.name}}))
        until(lambda: [message.subject for message in pushed] == ['local'], 'a consumer')
    source = {'name': 'local', 'external': {'api': '$JS.leaf.API'}}
    until(lambda: 'error' not in up.api('STREAM.CREATE.ALL', name='ALL', sources=[source]), 'a stream', 60)
    until(lambda: stored(up, 'ALL') == 1, 'the source')


def responder(lab, kinds):
    """A leaf node whose user has nothing but `allow_responses` streams the answers of an imported service.

    Between two nats-servers 2.15.3 no answer arrives.
    """
    hub, leaf = servers(lab, kinds)
    hub.start(USERS % (', {user: l, password: l, permissions: {allow_responses: true}}',
                       'exports: [{service: work, response_type: stream}]', 'imports: [{service: {account: A, subject: work}}]')
              + leafnodes(listens(hub)))
    down, up = leaf.start(PLAIN + leafnodes('', remote(hub.leaf, login='l:l@'))).client(), hub.client('b')
    down.subscribe('work', lambda request: [down.publish(request.reply, part) for part in 'abc'])
    until(lambda: up.request('work', seconds=1), 'an answer', 10)
    answers = up.subscribe('answers')
    up.publish('work', reply='answers')
    until(lambda: len(answers) == 3, 'all answers', 10)


def proxy(lab, secure):
    """The port of an HTTP proxy for the user p."""
    listener = socket.create_server(('127.0.0.1', free_port()))
    lab.callback(hang_up, listener)
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(f'{lab.folder}/own.pem', f'{lab.folder}/own.key')

    def tunnel(near):
        with contextlib.suppress(OSError), tls.wrap_socket(near, server_side=True) if secure else near as near:
            head = near.recv(4096)
            assert base64.b64encode(b'p:p') in head
            with socket.create_connection(('127.0.0.1', int(head.split()[1].split(b':')[1]))) as far:
                near.sendall(b'HTTP/1.1 200 OK\r\n\r\n')
                while data := (source := select.select([near, far], [], [])[0][0]).recv(65536):
                    (far if source is near else near).sendall(data)

    def accept():
        with contextlib.suppress(OSError):
            while True:
                background(tunnel, listener.accept()[0])
    background(accept)
    return listener.getsockname()[1]


def ways(lab, kinds):
    """Compression, TLS, WebSocket and proxies, each as a remote that a reload adds and removes."""
    hub, leaf = servers(lab, kinds)
    files, websocket = lab.certificate('own'), free_port()
    proxies = [f'proxy {{ url: "http{"s" * secure}://localhost:{proxy(lab, secure)}", username: p, password: p\n'
               f'timeout: "10s"\n{f"tls {{ {files} }}" * secure} }}' for secure in (0, 1)]
    leaf.start(PLAIN + leafnodes())
    tried = 0
    for tls in ('', f'tls {{ {files} }}\n'):
        hub.stop()
        first = f'tls {{ {files}, verify: true, handshake_first: "1s" }}' if tls else ''
        hub.start(PLAIN + leafnodes(listens(hub, first)) + f'websocket {{ listen: 127.0.0.1:{websocket}\n'
                  f'compression: true, handshake_timeout: "10s", {tls or "no_tls: true"} }}')
        remotes = [remote(hub.leaf, tls + more) for more in ('compression: off', 'compression: s2_best', 'hub: true', *proxies)]
        remotes += [remote(websocket, tls + more, scheme='wss' if tls else 'ws')
                    for more in ('', 'ws_compression: true', 'ws_no_masking: true, compression: off', proxies[1])
                    if 'N' in kinds or 'ws_compression' not in more]  # two nats-servers drop a leaf link over a compressed WebSocket
        remotes += [remote(hub.leaf, f'tls {{ {files}, handshake_first: true }}')] * bool(tls)
        stranger = files.split(', ca_file')[0] + ', timeout: 10, insecure: true'
        remotes += [remote(hub.leaf, f'tls {{ {stranger} }}').replace('localhost', '127.0.0.1')] * bool(tls)
        for one in remotes:
            try:
                assert leaf.reload(PLAIN + leafnodes('', one))
                exchanges(hub.client(), leaf.client())
                assert leaf.reload(PLAIN + leafnodes())
                linked(hub, 0)
            except AssertionError as failure:
                raise AssertionError(f'{failure} with {one}') from failure
            tried += 1
    return f'{tried} remotes'


def nats(lab, *arguments, given=''):
    home = dict(os.environ, XDG_DATA_HOME=lab.folder, XDG_CONFIG_HOME=lab.folder)
    done = subprocess.run([os.environ.get('NATS_CLI', 'nats'), *arguments], env=home, input=given, text=True,
                          capture_output=True)
    assert done.returncode == 0, done.stderr
    return done.stdout.strip()


def logins(lab, kinds):
    """A user of the listener, an nkey, a certificate, a token, and none; a wrong one stays out."""
    hub, leaf = servers(lab, kinds)
    key, files = Key('U'), lab.certificate('own')
    leaf.start(PLAIN + leafnodes())
    for server, users, tls, login, more, account in (
            (PLAIN, 'user: l, password: "p@ss", account: B', '', 'l:p%40ss@', '', 'B'),
            (PLAIN, f'nkey: {key.public}, account: B', '', '', f'nkey: {key.seed}', 'B'),
            (PLAIN, 'users: [{user: localhost, account: B}]', f'tls {{ {files}, verify_and_map: true }}', '', f'tls {{ {files} }}', 'B'),
            ('authorization { token: secret }', '', '', 'secret@', '', '$G'),
            ('accounts { B {} }', 'account: B', '', '', '', 'B')):
        hub.start(server + leafnodes(listens(hub, f'authorization {{ timeout: 10\n{users} }}\n{tls}')))
        if login or more:
            assert leaf.reload(PLAIN + leafnodes('', remote(hub.leaf)))
            until(lambda: 'authentication error' in hub.log() or 'handshake error' in hub.log(), 'the refusal')
        assert leaf.reload(PLAIN + leafnodes('', remote(hub.leaf, more, login)))
        linked(hub)
        same(hub.get('leafz')['leafs'][0]['account'], account)
        assert leaf.reload(PLAIN + leafnodes())
        hub.stop()


def operator(lab, kinds):
    """Both sides in operator mode, with a credentials file; the revocation of its user ends the connection."""
    hub, leaf = servers(lab, kinds)
    creds = f'{lab.folder}/user.creds'
    nats(lab, 'auth', 'operator', 'add', 'O')
    nats(lab, 'auth', 'account', 'add', 'A', '--defaults')
    nats(lab, 'auth', 'user', 'add', 'u', 'A', '--defaults', '--credential', creds)

    def token(path):
        text = open(f'{lab.folder}/nats/nsc/stores/O/{path}.jwt').read()
        return json.loads(base64.urlsafe_b64decode(text.split('.')[1] + '=='))['sub'], text

    def trust():
        accounts = ', '.join('%s: %s' % token(f'accounts/{name}/{name}') for name in ('A', 'SYSTEM'))
        return f'operator: {token("O")[1]}\nresolver: MEMORY\nresolver_preload {{ {accounts} }}'
    hub.start(trust() + leafnodes(listens(hub)))
    leaf.start(trust() + leafnodes('', remote(hub.leaf, f'credentials: "{creds}"', '', token('accounts/A/A')[0])))
    linked(leaf)
    answers = nats(lab, '-s', f'127.0.0.1:{leaf.port}', '--creds', creds, 'request', '--raw', '--replies=2',
                   '$SYS.REQ.ACCOUNT.PING.CONNZ', '')
    same(sorted(json.loads(line)['server']['name'] for line in answers.splitlines() if line), ['hub', 'leaf'])
    nats(lab, 'auth', 'user', 'rm', 'u', 'A', '--revoke', '-f')
    assert hub.reload(trust() + leafnodes(listens(hub)))
    linked(hub, 0)


def callout(lab, kinds):
    """A service admits one leaf node to an account, with permissions, and refuses another."""
    hub, leaf = servers(lab, kinds)
    issuer, asked = Key('A'), []

    def token(user, audience, **fields):
        return issuer.token({'sub': user, 'aud': audience, 'nats': fields | {'version': 2}})

    def judge(request):
        question = json.loads(base64.urlsafe_b64decode(request.data.split('.')[1] + '=='))['nats']
        user, verdict = question['user_nkey'], {'error': 'unknown'}
        if question['connect_opts'].get('pass') == 'right':
            verdict = {'jwt': token(user, 'A', type='user', subs=-1, payload=-1, pub={'deny': ['x.no']})}
        service.publish(request.reply, token(user, question['server_id']['id'], type='authorization_response', **verdict))
        asked.append(question['client_info']['kind'])
    hub.start(PLAIN.replace('timeout: 10', f'timeout: 10, auth_callout {{ issuer: {issuer.public}, account: B, auth_users: [a, b] }}')
              + leafnodes(listens(hub)))
    service = hub.client('b')
    service.subscribe('$SYS.REQ.USER.AUTH', judge)
    leaf.start(PLAIN + leafnodes('', remote(hub.leaf, login='one:wrong@')))
    until(lambda: 'Authorization Violation' in leaf.log(), 'the refusal')
    assert leaf.reload(PLAIN + leafnodes('', remote(hub.leaf, login='other:right@')))
    up, down = hub.client(), leaf.client()
    got = up.subscribe('x.*')
    settle(up, down)
    down.publish('x.no')
    down.publish('x.yes')
    settle(up, down)
    same(([message.subject for message in got], set(asked)), (['x.yes'], {'Leafnode'}))


def ocsp(lab, kinds):
    """With `ocsp_peer`, each side refuses a revoked certificate of the other. A Natrium hub staples its status."""
    port = free_port()
    tls = {name: lab.certificate(name, f'authorityInfoAccess=OCSP;URI:http://127.0.0.1:{port}') for name in ('good', 'revoked')}
    lab.answer_ocsp(port, ['good'], ['revoked'])
    hub, leaf = servers(lab, kinds)
    common, asks = PLAIN + 'ocsp_cache: false\n', 'ocsp_peer { verify: true, ca_timeout: 10 }'
    for at_hub, at_leaf, refuses in (('good', 'good', None), ('good', 'revoked', hub), ('revoked', 'good', leaf)):
        hub.start(common + 'ocsp { mode: always }' * (at_hub == 'good')
                  + leafnodes(listens(hub, f'tls {{ {tls[at_hub]}, verify: true, handshake_first: true, {asks} }}')))
        if hub.kind == 'N' and not refuses:
            shown = subprocess.run(f'openssl s_client -status -cert good.pem -key good.key 127.0.0.1:{hub.leaf}'.split(),
                                   cwd=lab.folder, input='', text=True, capture_output=True).stdout
            assert 'Cert Status: good' in shown, 'no staple'
        leaf.start(common + leafnodes('', remote(hub.leaf, f'tls {{ {tls[at_leaf]}, handshake_first: true, {asks} }}')))
        if refuses:
            until(lambda: f'{"client" if refuses is hub else "server"} not OCSP valid' in refuses.log(), 'the refusal')
            linked(hub, 0)
        else:
            settle(hub.client(), leaf.client())
        hub.stop()
        leaf.stop()


def lame_duck(lab, kinds):
    """A leaf node leaves a hub in lame duck mode for the other one. In that mode itself, it serves its clients to the end."""
    hub, leaf = servers(lab, kinds)
    second, common = lab.server(kinds[0], 'second'), PLAIN + 'lame_duck_grace_period: 1s'
    for server in (hub, second):
        server.start(common + cluster('H', server, hub, second) + leafnodes(listens(server)))
    leaf.start(common + leafnodes('', remote(hub.leaf)))
    up, clients = second.client(), [leaf.client() for _ in range(4)]
    settle(up, *clients)
    hub.stop(signal.SIGUSR2)
    seconds = settle(up, *clients)
    leaf.process.send_signal(signal.SIGUSR2)
    linked(second, 0)
    if leaf.kind == 'N':
        until(lambda: not any(client.reader.is_alive() for client in clients), 'no client outlasts the link', .3)
    return f'at the other hub {seconds} s after the end of the first'


def with_streams(domain):
    return USERS % ('', 'jetstream: on', '') + f'jetstream {{ store_dir: STORE, domain: {domain} }}'


def stored(client, stream):
    return client.api('STREAM.INFO.' + stream).get('state', {}).get('messages')


def domains(lab, kinds):
    """Each side keeps its streams; a source and a mirror cross the link, also after it was down."""
    hub, leaf = servers(lab, kinds)
    hub.start(with_streams('hub') + leafnodes(listens(hub)))
    leaf.start(with_streams('leaf') + leafnodes('', remote(hub.leaf)))
    up, down = hub.client(), leaf.client()
    settle(up, down)
    for client, own, other in ((up, 'hub', 'leaf'), (down, 'leaf', 'hub')):
        until(lambda: 'error' not in client.api('STREAM.CREATE.' + own, name=own, subjects=[own, 'both']), 'a stream')
        same(client.api('STREAM.NAMES')['streams'], [own])
        same(json.loads(client.request(f'$JS.{other}.API.INFO'))['domain'], other)
    acknowledgements = down.subscribe('acks')
    settle(up, down)
    down.publish('both', 'first', 'acks')
    until(lambda: sorted(json.loads(m.data)['domain'] for m in acknowledgements) == ['hub', 'leaf'], 'two acknowledgements')
    for client, other in ((up, 'leaf'), (down, 'hub')):
        client.request(f'$JS.{other}.API.CONSUMER.CREATE.{other}.C', json.dumps({'stream_name': other, 'config': {'name': 'C'}}))
        same(client.request(f'$JS.{other}.API.CONSUMER.MSG.NEXT.{other}.C'), 'first', 'a pull')
    up.api('STREAM.CREATE.ALL', name='ALL', sources=[{'name': 'leaf', 'external': {'api': '$JS.leaf.API'}}])
    down.api('STREAM.CREATE.COPY', name='COPY', mirror={'name': 'hub', 'external': {'api': '$JS.hub.API'}})
    until(lambda: (stored(up, 'ALL'), stored(down, 'COPY')) == (1, 1), 'the first copies')
    hub.stop(signal.SIGTERM)
    for _ in range(100):
        assert '"seq"' in down.request('leaf')
    up = hub.start().client()
    linked(hub)
    start = time.monotonic()
    up.request('hub')
    seconds = {}

    def caught_up():
        time.sleep(.2)
        for client, name, count in ((up, 'ALL', 101), (down, 'COPY', 2)):
            if stored(client, name) == count:
                seconds.setdefault(name, round(time.monotonic() - start, 1))
        return len(seconds) == 2
    until(caught_up, 'the copies after the restart', 90)
    return f'after the restart of the hub: its source {seconds["ALL"]} s, the mirror of the leaf {seconds["COPY"]} s'


def forwarding(lab, kinds):
    """A source at the hub and a mirror at the leaf node get each message once and in order, through all faults."""
    hub, leaf = servers(lab, kinds)
    cable, pings = Cable(lab, hub.leaf), 'ping_interval: "1s", ping_max: 3'
    hub.start(with_streams('hub') + leafnodes(listens(hub, pings + ', no_advertise: true')))
    leaf.start(with_streams('leaf') + leafnodes(pings, remote(cable.port)))
    cable.delay, count, seconds = .02, 0, {}
    for server, name, fields in ((leaf, 'S', {}), (hub, 'ALL', {'sources': [{'name': 'S', 'external': {'api': '$JS.leaf.API'}}]}),
                                 (leaf, 'COPY', {'mirror': {'name': 'ALL', 'external': {'api': '$JS.hub.API'}}})):
        settle(hub.client(), leaf.client())
        until(lambda: 'error' not in server.client().api('STREAM.CREATE.' + name, name=name, **fields), 'a stream')
    for fault, victim in ((checks.killed, hub), (checks.killed, leaf), (checks.paused, hub), (checks.partitioned, leaf),
                          (checks.half_open, leaf)):
        down = leaf.client()
        for count in range(count + 1, count + 101):  # faster than the cable
            same(json.loads(down.request('S', f'{count} {os.urandom(4000).hex()}'))['seq'], count)
        with fault(victim, [cable], []):
            what = f'{victim.name} {fault.__name__}'
        down = leaf.client()
        seconds[what] = until(lambda: time.sleep(.2) or stored(down, 'COPY') == count, what, 120)
    copies = [base64.b64decode(down.api('STREAM.MSG.GET.COPY', seq=n + 1)['message']['data']) for n in range(count)]
    same([int(copy.split()[0]) for copy in copies], list(range(1, count + 1)))
    return f'seconds until all is there and back: {seconds}'


def objects(lab, kinds):
    """Buckets of one name stay apart; a leaf without JetStream uses those of the hub by domain, or by default."""
    hub, leaf = servers(lab, kinds)
    hub.start(with_streams('hub') + leafnodes(listens(hub)))
    leaf.start(with_streams('leaf') + leafnodes('', remote(hub.leaf)))

    def at(server, line, given=''):
        return nats(lab, '-s', f'a:a@127.0.0.1:{server.port}', *line.split(), given=given)
    for server, kind in itertools.product((hub, leaf), ('kv', 'object')):
        at(server, kind + ' add X')
    settle(hub.client(), leaf.client())
    at(leaf, 'kv put X near 1')
    at(leaf, '--domain hub kv put X far 2')
    at(leaf, 'object put X --name near', 'data')
    same((at(hub, 'kv ls X'), at(leaf, '--domain hub kv get X far --raw')), ('far', '2'))
    same(stored(hub.client(), 'OBJ_X'), 0 if 'N' in kinds else 2, 'messages of the object at the hub')
    leaf.stop()
    leaf.start(PLAIN + leafnodes('', remote(hub.leaf)))
    settle(hub.client(), leaf.client())
    same(leaf.client().request('$JS.API.INFO'), None)
    at(leaf, '--domain hub object put X --name far', 'data')
    leaf.stop()
    leaf.start(PLAIN + 'default_js_domain { A: hub }' + leafnodes('', remote(hub.leaf)))
    settle(hub.client(), leaf.client())
    at(leaf, 'kv put X far 3')
    same(at(leaf, 'kv get X far --raw'), '3')


def replicated(lab, kinds):
    """The API of a leaf cluster answers once, and a server that loses the hub hands over its stream."""
    hub, site = lab.server(kinds[0], 'hub'), [lab.server(kinds[1], f'site{n}') for n in range(2)]
    cables = {server.name: Cable(lab, hub.leaf) for server in site}
    hub.start(PLAIN + leafnodes(listens(hub, 'no_advertise: true')))
    for server in site:
        server.start(with_streams('site') + cluster('L', server, *site)
                     + leafnodes('', remote(cables[server.name].port, 'jetstream_cluster_migrate: true')))
    up, down = hub.client(), site[0].client()
    until(lambda: 'error' not in down.api('STREAM.CREATE.S', name='S', num_replicas=2), 'a stream', 60)
    answers = up.subscribe('answers')
    settle(up, down, site[1].client())
    for subject in ('S', '$JS.site.API.STREAM.INFO.S') * 10:
        up.publish(subject, '', 'answers')
    until(lambda: len(answers) >= 20, 'the answers')
    time.sleep(1)
    same((len(answers), stored(down, 'S')), (20, 10))
    first = down.api('STREAM.INFO.S')['cluster']['leader']
    hang_up(cables[first].listener)
    cables[first].half_open()
    until(lambda: down.api('STREAM.INFO.S').get('cluster', {}).get('leader', first) != first, 'another leader')


def extension(lab, kinds):
    """A leaf node with the system account and the domain of the hub joins its meta group. All are of the hub's kind."""
    one, two, leaf = (lab.server(kinds[0], name) for name in ('one', 'two', 'leaf'))
    for server in (one, two):
        server.start(with_streams('all') + cluster('H', server, one, two) + leafnodes(listens(server)))
    leaf.start(with_streams('all, extension_hint: will_extend')
               + leafnodes('', remote(one.leaf), remote(one.leaf, '', 'sys:sys@', 'SYS')))
    up, down = two.client(), leaf.client()
    until(lambda: 'error' not in up.api('STREAM.CREATE.S', name='S', placement={'cluster': 'leaf'}), 'a stream', 60)
    until(lambda: up.request('S'), 'an acknowledgement')
    same([client.api('STREAM.INFO.S')['cluster']['leader'] for client in (up, down)], ['leaf'] * 2)
    if kinds[0] == 'N':
        same('1 of its 3 voters' in one.log(), False)
        lab.server('N', 'second').start(with_streams('all, extension_hint: will_extend')
                                        + leafnodes('', remote(one.leaf), remote(one.leaf, '', 'sys:sys@', 'SYS')))
        until(lambda: 'depends on leaf nodes, which are 2 of its 4 voters' in one.log(), 'the warning', 60)


def loops(lab, kinds):
    """Two servers that are leaf nodes of each other, through a third one."""
    ring = [lab.server(kinds[n % 2], f'ring{n}') for n in range(3)]
    for n, server in enumerate(ring):
        server.start(PLAIN + leafnodes(listens(server), remote(ring[n - 1].leaf)))
    until(lambda: sum('Loop detected' in server.log() for server in ring) >= 2, 'both ends know of the loop')


def failover(lab, kinds):
    """A leaf node finds the other server of the hub's cluster, and stays isolated from the leaf node there."""
    hub, leaf = servers(lab, kinds)
    second, neighbour = lab.server(kinds[1], 'second'), lab.server(kinds[0], 'neighbour')
    for server in (hub, second):
        server.start(PLAIN + cluster('H', server, hub, second) + leafnodes(listens(server)))
    leaf.start(PLAIN + leafnodes('', remote(hub.leaf, 'request_isolation: true')))
    neighbour.start(PLAIN + leafnodes('', remote(second.leaf)))
    near, middle, far = leaf.client(), second.client(), neighbour.client()
    far.serve('neighbour')
    for _ in range(2):
        settle(middle, far)
        seconds = settle(middle, near)
        same((middle.request('neighbour'), near.request('neighbour')), ('ok', None))
        hub.stop()
    return f'{seconds} s'


def who_gets_what(lab, kinds):
    """Clusters H and L with a link for each server, D behind L1, and S as the leaf node of both H1 and X."""
    names = ['H1', 'H2', 'L2', 'L1', 'S', 'X', 'D']
    at = {name: lab.server(kind, name) for name, kind in zip(names, itertools.cycle(kinds))}
    hubs = {'L1': ['H1'], 'L2': ['H2'], 'S': ['H1', 'X'], 'D': ['L1']}
    for name, server in at.items():
        routes = cluster(name[0], server, at[name[0] + '1'], at[name[0] + '2']) if name[1:] else ''
        remotes = [remote(at[hub].leaf, 'ignore_discovered_servers: true') for hub in hubs.get(name, [])]
        server.start(PLAIN + routes + leafnodes(listens(server), *remotes))
    clients = {name: server.client() for name, server in at.items()}
    table = collections.defaultdict(collections.Counter)
    places = [names] + [list(some) for size in (1, 2) for some in itertools.combinations(names, size)]
    subjects = [(f'{"queue" if group else "plain"}.{"-".join(place)}', group, place) for place in places for group in ('', ' q')]
    for subject, group, place in subjects:
        for name in place:
            clients[name].subscribe(subject + group, lambda m, name=name: table[m.data, m.subject].update([name]))

    def settle_all():
        for _ in range(2):
            settle(*(clients[name] for name in names if name != 'X'))
            settle(clients['S'], clients['X'])
    settle_all()
    for name, (subject, group, _) in itertools.product(names, subjects):
        clients[name].send(f'PUB {subject} {len(name)}\r\n{name}\r\n' * (80 if group else 1))
    settle_all()
    for server in at.values():
        server.stop()
    return {(name, subject): (sorted(table[name, subject]), sum(table[name, subject].values()))
            for name in names for subject, _, _ in subjects}


def audience(lab, kinds):
    """Who gets how many messages, for each publisher and each pair of subscribers, is the same as with nats-servers alone."""
    expected, found = who_gets_what(lab, 'R'), who_gets_what(lab, kinds)
    same({case: (found[case], expected[case]) for case in expected if found[case] != expected[case]}, {})
    return f'{len(found)} cases'


if __name__ == '__main__':
    main(__doc__, [core, permissions, restricted, responder, ways, logins, operator, callout, ocsp, lame_duck, domains,
                   forwarding, objects, replicated, extension, loops, failover, audience, *checks.faults(cabled)], 'NR,RN,NN')
