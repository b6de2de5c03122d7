#!/usr/bin/env python3
"""Compares the monitoring documents of two NATS servers, field by field, under the same load.

  monitoring_fields.py EXE REFERENCE_EXE [PATH...]

Starts both with one configuration, connects the same clients, and asks both for every page. Prints each field that only
one of them has, whose type differs, or that stands elsewhere, and each status or text of an error that differs; fields
in EXPECTED differ on purpose (see distribution/docs/internals/deviations.md). Exits with 1 if anything is left.
Python 3 and its standard library only.
"""
# case: gate=release seconds=10 cpu=5 needs=reference args=NATS_REFERENCE
import json
import re
import sys
import time
import urllib.error
import urllib.request

import peer
from rig import Connection, Delivery

CONFIG = """
port: @PORT@
http: "127.0.0.1:@WS@"
server_name: compared
server_tags: ["a:b", "c"]
server_metadata: {zone: one}
accounts {
  SYS: {users: [{user: sys, password: pw}]}
  APP: {
    jetstream: enabled
    users: [{user: app, password: pw}]
    exports: [{service: "app.help", response_threshold: "1m"}, {service: timed, latency: times}, {stream: "app.news.>"}]
    mappings: {"old.*": "new.{{wildcard(1)}}"}
  }
  OTHER: {
    users: [{user: other, password: pw}]
    imports: [{service: {account: APP, subject: "app.help"}}, {stream: {account: APP, subject: "app.news.>"}, prefix: x}]
  }
}
system_account: SYS
jetstream { store_dir: "@DIR@/js", max_mem: 64MB, max_file: 256MB, limits {duplicate_window: "1h", batch {max_msgs: 9}} }
"""
WEBSOCKET = 'websocket { listen: "127.0.0.1:-1", no_tls: true }'

PATHS = """
/varz
/connz
/connz?subs=1
/connz?subs=detail
/connz?auth=1
/connz?state=closed
/connz?state=closed&subs=detail&auth=1
/connz?state=any&limit=2&offset=1
/connz?acc=APP&auth=1
/connz?acc=NONE
/connz?user=app&auth=true
/connz?mqtt_client=x
/connz?cid={cid}
/connz?cid={cid}&state=any
/connz?sort=subs
/connz?sort=msgs_to
/connz?sort=stop&state=closed
/connz?sort=stop
/connz?sort=reason&state=closed
/connz?sort=none
/connz?limit=-1
/connz?offset=-5
/connz?offset=99999999999999999999
/connz?limit=x
/connz?cid=-1
/connz?state=half
/connz?subs=x
/connz?auth=x
/subsz
/subscriptionsz
/subsz?subs=1
/subsz?subs=1&acc=APP
/subsz?subs=1&test=app.help
/subsz?test=a.*
/subsz?subs=1&offset=1&limit=1
/subsz?acc=NONE
/routez
/routez?subs=1
/routez?subs=x
/gatewayz
/gatewayz?accs=1
/leafz
/leafz?subs=1
/accountz
/accountz?acc=APP
/accountz?acc=OTHER
/accountz?acc=SYS
/accountz?acc=NONE
/accstatz
/accstatz?unused=1
/accstatz?unused=x
/jsz
/jsz?accounts=1
/jsz?streams=1
/jsz?consumers=1
/jsz?consumers=1&config=1
/jsz?acc=APP
/jsz?acc=APP&consumers=1&config=1&raft=1
/jsz?acc=APP&streams=1&limit=1&offset=1
/jsz?acc=NONE
/jsz?acc=OTHER
/jsz?leader-only=1
/jsz?stream-leader-only=1&accounts=1
/jsz?direct-consumers=1&consumers=1
/jsz?accounts=1&limit=-1&offset=-1
/jsz?accounts=1&offset=50
/jsz?consumers=x
/healthz
/healthz?js-enabled-only=1
/healthz?js-enabled=1
/healthz?js-server-only=1
/healthz?js-meta-only=1
/healthz?leaf-remotes-connected=1
/healthz?details=1
/healthz?account=APP
/healthz?account=NONE
/healthz?account=NONE&details=1
/healthz?account=APP&stream=ORDERS
/healthz?account=APP&stream=NONE
/healthz?account=APP&stream=NONE&details=1
/healthz?account=APP&stream=ORDERS&consumer=BILLING
/healthz?account=APP&stream=ORDERS&consumer=NONE
/healthz?account=APP&stream=ORDERS&consumer=NONE&details=1
/healthz?stream=ORDERS
/healthz?account=APP&consumer=BILLING
/healthz?details=x
/raftz
/raftz?acc=APP
/ipqueuesz
/ipqueuesz?all=1
/ipqueuesz?queues=x
/nothing
/varz/
//healthz
/varz/.././connz?subs=1
/varz?limit=%zz
/VARZ
$SYS.REQ.SERVER.PING
$SYS.REQ.SERVER.PING.IDZ
$SYS.REQ.SERVER.PING.HEALTHZ
$SYS.REQ.SERVER.PING.JSZ
$SYS.REQ.SERVER.PING.RAFTZ
$SYS.REQ.ACCOUNT.APP.JSZ
$SYS.REQ.ACCOUNT.OTHER.JSZ
$SYS.REQ.ACCOUNT.NONE.JSZ
$SYS.REQ.ACCOUNT.APP.INFO
$SYS.REQ.ACCOUNT.APP.CONNZ
$SYS.REQ.ACCOUNT.APP.SUBSZ
$SYS.REQ.ACCOUNT.APP.LEAFZ
$SYS.REQ.ACCOUNT.APP.STATZ
$SYS.REQ.ACCOUNT.APP.CONNS
$SYS.REQ.USER.INFO
""".split()

# Fields that one of the servers has for a reason that differences.md tells: regular expressions over path and field.
EXPECTED = [
    r'^/jsz.*\.delivered\.waits_for is new',
    r'^/varz.* \$\.(natrium|resources|memory_budget|stream_drops|logins|journal|jetstream_heap|replication|jetstream\.disk|http_req_stats)',
    r'sync_always is new',
    r'delivered\.delay\S* is new',
    r'git_commit is new',  # a nats-server from "go install" has none
    r'statsz\.jetstream\.(disk|config\.store_dir)',
    r'responses\.\*\.type is text',
    r'^/ipqueuesz.*SendQ',
    r'^/accountz\?acc=SYS \$\.account_detail\.exports',
]


class Server(peer.Server):
    """A running server with its monitoring port and the load that both get."""

    def __init__(self, executable, more):
        super().__init__(CONFIG + more, exe=executable)
        self.url, self.clients = f'http://127.0.0.1:{self.ws}', []

    def client(self, user, *lines, keep=True):
        made = Connection(self.port, timeout=5)
        connect = {'user': user, 'pass': 'pw', 'name': user + ' client', 'lang': 'python', 'version': '1.2.3',
                   'verbose': False, 'headers': True, 'no_responders': True}
        made.frame()
        made.hello(connect)
        self.flush(made)
        for line in lines:
            made.send(line + '\r\n')
        self.flush(made)
        if keep:
            self.clients.append(made)
        else:
            made.close()
        return made

    @staticmethod
    def flush(client):
        """Leaves the server's PINGs unanswered, or /connz would have an rtt on one server and not yet on the other."""
        client.send('PING\r\n')
        while client.frame() != 'PONG':
            pass

    @staticmethod
    def ask(client, subject, text, reply):
        client.pub(subject, text, reply)
        while not (isinstance(answer := client.frame(), Delivery) and answer.subject == reply):
            pass
        if not answer.data.endswith(b'}'):
            raise ValueError('%s: %s' % (subject, answer))
        return answer.data.decode()

    def request(self, client, subject, body):
        answer = self.ask(client, subject, json.dumps(body) if body is not None else '', '_INBOX.1')
        if '"error"' in answer:
            raise ValueError('%s: %s' % (subject, answer))

    def load(self):
        self.client('app', 'SUB app.help workers 1', 'SUB app.> 2', 'SUB a.*.c 3')
        self.client('other', 'SUB x.app.news.> 1', 'PUB app.help _INBOX.7 2\r\nhi')
        self.client('sys', 'SUB $SYS.ACCOUNT.*.CONNECT 1')
        publisher = self.client('app', 'SUB _INBOX.* 1', 'SUB push.orders 2')
        self.client('app', 'SUB gone.* 4', 'PUB gone.x 2\r\nhi', keep=False)
        api = '$JS.API.'
        for name, more in (('ORDERS', {'subjects': ['orders.>'], 'description': 'all', 'metadata': {'a': 'b'}}),
                           ('COPY', {'mirror': {'name': 'ORDERS'}}),
                           ('MERGED', {'sources': [{'name': 'ORDERS'}]}),
                           ('MEMORY', {'subjects': ['memory'], 'storage': 'memory', 'max_msgs': 5})):
            self.request(publisher, api + 'STREAM.CREATE.' + name, {'name': name, 'retention': 'limits', **more})
        for i in range(10):
            self.request(publisher, 'orders.%d' % i, {'n': i})
        for name, more in (('BILLING', {'description': 'bills', 'filter_subject': 'orders.*'}),
                           ('PUSH', {'deliver_subject': 'push.orders'})):
            config = {'durable_name': name, 'ack_policy': 'explicit', **more}
            self.request(publisher, api + 'CONSUMER.DURABLE.CREATE.ORDERS.' + name,
                         {'stream_name': 'ORDERS', 'config': config})
        publisher.pub(api + 'CONSUMER.MSG.NEXT.ORDERS.BILLING', '3', '_INBOX.2')
        time.sleep(1.5)

    def get(self, path):
        if path.startswith('$SYS'):
            return 200, {}, self.ask(self.client('sys', 'SUB answer 1'), path, '', 'answer')
        if '{cid}' in path:
            path = path.replace('{cid}', str(json.loads(self.get('/connz')[2])['connections'][0]['cid']))
        try:
            with urllib.request.urlopen(self.url + path, timeout=20) as answer:
                return answer.status, answer.headers, answer.read().decode()
        except urllib.error.HTTPError as failed:
            return failed.code, failed.headers, failed.read().decode()


def kind(value):
    if isinstance(value, bool):
        return 'boolean'
    if isinstance(value, (int, float)):
        return 'number'
    if isinstance(value, str):
        if re.match(r'^\d{4}-\d\d-\d\dT', value):
            return 'time'
        return 'duration' if re.match(r'^(\d+[ydhms])*[\d.]+(s|ms|µs|ns)$', value) else 'text'
    return 'null' if value is None else 'object' if isinstance(value, dict) else 'list'


def fields(value, path='$', found=None, order=None):
    """Every field with its type, and which stands before which; elements of a list are laid one over another."""
    found, order = ({}, set()) if found is None else (found, order)
    found.setdefault(path, kind(value))
    if isinstance(value, dict):
        paths = [path + '.' + (n if re.match(r'^[a-z_0-9\-]+$|^/', n, re.I) else '*') for n in value]
        order.update((a, b) for i, a in enumerate(paths) for b in paths[i + 1:])
        for below_path, below in zip(paths, value.values()):
            fields(below, below_path, found, order)
    elif isinstance(value, list):
        for below in value:
            fields(below, path + '[]', found, order)
    return found, order


def compare(path, reference, own):
    (status, headers, body), (own_status, own_headers, own_body) = reference.get(path), own.get(path)
    if status != own_status:
        yield 'status %s, not %s: %s' % (own_status, status, own_body[:200].strip())
    types = headers.get('Content-Type'), own_headers.get('Content-Type')
    if types[0] != types[1]:
        yield 'Content-Type %s, not %s' % (types[1], types[0])
    try:
        (there, order), (here, own_order) = fields(json.loads(body)), fields(json.loads(own_body))
    except ValueError:
        if body.strip() != own_body.strip():
            yield 'answers %r, not %r' % (own_body[:300], body[:300])
        return
    if status != 200 and body != own_body:
        yield 'answers %s, not %s' % (own_body[:300], body[:300])
    for field, type_ in there.items():
        if field not in here:
            yield '%s is missing (%s)' % (field, type_)
        elif here[field] != type_:
            yield '%s is %s, not %s' % (field, here[field], type_)
    for field in here:
        if field not in there:
            yield '%s is new (%s)' % (field, here[field])
    for before, after in sorted(order):
        if (after, before) in own_order and (before, after) not in own_order:
            yield '%s stands before %s' % (after, before)


def main():
    with Server(sys.argv[1], WEBSOCKET) as own, Server(sys.argv[2], WEBSOCKET) as reference:
        reference.load()
        own.load()
        found = [f'{path} {difference}' for path in sys.argv[3:] or PATHS for difference in compare(path, reference, own)]
    left = [line for line in found if not any(re.search(pattern, line) for pattern in EXPECTED)]
    peer.check('the documents differ only as expected', not left, '\n'.join(left))
    peer.done()


if __name__ == '__main__':
    main()
