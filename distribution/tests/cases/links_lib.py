"""Servers of both kinds on loopback, clients, and cables that can fail. Not a case."""
import argparse
import collections
import contextlib
import itertools
import json
import os
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time
import traceback

import peer  # noqa: F401 (puts the rig on the path)
from cluster_rig import cluster_block, lasting_port as free_port
from rig import READY, Connection, Delivery, ServerProcess, http_text, publication, wait_until

Message = collections.namedtuple('Message', 'subject reply headers data')
numbers = itertools.count(1)


def until(condition, what, seconds=30):
    return wait_until(condition, what, seconds, .02)


def same(found, expected, what=''):
    assert found == expected, f'{what}: {str(found)[:400]}, expected {str(expected)[:400]}'


def background(task, *arguments):
    thread = threading.Thread(target=task, args=arguments, daemon=True)
    thread.start()
    return thread


def hang_up(connection):
    with contextlib.suppress(OSError):  # closed already
        connection.shutdown(socket.SHUT_RDWR)
    connection.close()


class Server(ServerProcess):
    def __init__(self, lab, kind, name):
        self.lab, self.kind, self.name, self.config = lab, kind, name, ''
        self.port, self.http, self.route, self.gateway, self.leaf = (free_port() for _ in range(5))
        self.path = f'{lab.folder}/{name}.{self.port}'
        super().__init__(self.path + '.log')
        lab.callback(self.stop)

    def write(self, config):
        self.config = config or self.config
        with open(self.path + '.conf', 'w') as file:
            file.write(f'server_name: {self.name}\nlisten: 127.0.0.1:{self.port}\nhttp: 127.0.0.1:{self.http}\n'
                       + self.config.replace('STORE', f'"{self.path}.store"') + '\n')

    def start(self, config=None, sign=READY):
        self.write(config)
        self.launch([self.lab.programs[self.kind], '-c', self.path + '.conf'])
        self.await_start(sign=sign)
        return self

    def reload(self, config=None):
        """True if the server took the configuration."""
        self.write(config)
        taken = super().reload(30)
        assert taken is not None, 'not within 30 s: reload'
        return taken

    def stop(self, how=signal.SIGKILL):
        super().stop(how)

    def get(self, page):
        return json.loads(http_text(self.http, '/' + page, 20))

    def client(self, user='a'):
        client = Client(self.port, user)
        self.lab.callback(client.close)
        return client


class Client(Connection):
    """A client that does not reconnect. The password of a user is its name."""

    def __init__(self, port, user):
        super().__init__(port)
        self.lock, self.pongs = threading.Lock(), threading.Semaphore(0)
        self.handlers, self.errors, self.info = {}, [], {}
        self.reader = background(self.read)
        self.hello({'verbose': False, 'headers': True, 'no_responders': True, 'protocol': 1, 'user': user, 'pass': user})
        self.flush()

    def read(self):
        with contextlib.suppress(OSError, EOFError):  # the end of this thread tells of it
            while True:
                frame = self.receive()
                if isinstance(frame, Delivery):
                    self.handlers[frame.sid](Message(frame.subject, frame.reply, frame.headers.decode('latin-1'), frame.data.decode('latin-1')))
                elif frame == 'PONG':
                    self.pongs.release()
                elif frame.startswith('INFO '):
                    self.info = json.loads(frame[5:])
                else:
                    self.errors.append(frame)
        self.pongs.release()

    def send(self, text):
        with self.lock:
            super().send(text.encode('latin-1') if isinstance(text, str) else text)

    def flush(self):
        with contextlib.suppress(OSError):  # the reader notes why
            self.send('PING\r\n')
        assert self.pongs.acquire(timeout=30), 'no PONG'

    def subscribe(self, subject, handler=None):
        """The subject may have a queue group behind it. Returns a list that fills with the messages."""
        sid, messages = str(next(numbers)), []
        self.handlers[sid] = handler or messages.append
        self.sub(subject, sid)
        return messages

    def serve(self, subject, answer='ok'):
        self.subscribe(subject, lambda request: self.publish(request.reply, answer))

    def publish(self, subject, data='', reply='', header='', before=''):
        self.send(before.encode() + publication(subject, data.encode('latin-1'), reply, [header] if header else ()))

    def request(self, subject, data='', seconds=5):
        """The data of the answer. None without an answer or a responder."""
        answer = self.exchange(subject, data, '', seconds)
        return answer.data if answer and not answer.headers.startswith('NATS/1.0 503') else None

    def exchange(self, subject, data, header, seconds):
        """Subscribes and asks in one write, so the interest has no head start. None without an answer."""
        sid, answers, answered = str(next(numbers)), [], threading.Event()
        self.handlers[sid] = lambda answer: (answers.append(answer), answered.set())
        self.publish(subject, data, f'_INBOX.{sid}', header, before=f'SUB _INBOX.{sid} {sid}\r\n')
        answered.wait(seconds)
        self.send(f'UNSUB {sid}\r\n')
        return answers[0] if answers else None

    def api(self, path, seconds=3, **body):
        """A request to JetStream. One that cannot be repeated, such as a move, needs more seconds."""
        return json.loads(self.request('$JS.API.' + path, json.dumps(body) if body else '', seconds) or '{"error":"silence"}')

    def close(self):
        hang_up(self.sock)


def settle(*clients):
    """Returns when the servers of clients of one account have each other's interest and messages; gives the seconds."""
    start, mark = time.monotonic(), f'settle.{next(numbers)}'
    seen = [client.subscribe(f'{mark}.{n}') for n, client in enumerate(clients)]

    def all_heard():
        missing = [(n, m) for n, messages in enumerate(seen) for m in range(len(clients))
                   if str(m) not in {message.data for message in messages}]
        for n, m in missing:
            clients[m].publish(f'{mark}.{n}', str(m))
        return not missing
    until(all_heard, 'all servers reach each other')
    return round(time.monotonic() - start, 2)


class Cable:
    """Forwards connections to a port. While `frozen` nothing passes; `delay` is seconds for each 16 KiB."""

    def __init__(self, lab, target):
        self.target, self.port, self.frozen, self.delay, self.pairs = target, free_port(), False, 0, []
        self.abandoned = []
        self.listener = socket.create_server(('127.0.0.1', self.port))
        lab.callback(hang_up, self.listener)
        background(self.accept)

    def accept(self):
        while self.listener.fileno() >= 0:
            with contextlib.suppress(OSError):
                self.join(self.listener.accept()[0])

    def join(self, near):
        if not self.frozen:
            far = socket.create_connection(('127.0.0.1', self.target))
            self.pairs.append((near, far))
            background(self.pump, near, far)
            background(self.pump, far, near)

    def pump(self, source, sink):
        with contextlib.suppress(OSError):
            sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while data := source.recv(16384):
                time.sleep(self.delay)
                while self.frozen:
                    time.sleep(.02)
                sink.sendall(data)
        if sink not in self.abandoned:
            hang_up(sink)

    def half_open(self):
        """Closes the connections for the server that dialled; the other one does not notice."""
        self.abandoned += [far for _, far in self.pairs]
        for near, _ in list(self.pairs):
            hang_up(near)


class Lab(contextlib.ExitStack):
    """Ends all that a scenario has started."""

    def __init__(self, programs):
        super().__init__()
        self.programs, self.servers = programs, []
        self.folder = self.enter_context(tempfile.TemporaryDirectory())

    def server(self, kind, name):
        self.servers.append(Server(self, kind, name))
        return self.servers[-1]

    def certificate(self, name, *extensions):
        """Fields of a tls block, with a certificate for localhost from the lab's authority."""
        def make(path, *more):
            subprocess.run(['openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes',
                            '-subj', '/CN=' + os.path.basename(path), '-keyout', path + '.key', '-out', path + '.pem',
                            *more], check=True, capture_output=True)
        authority, own = f'{self.folder}/ca', f'{self.folder}/{name}'
        if not os.path.exists(authority + '.pem'):
            make(authority)
        make(own, '-CA', authority + '.pem', '-CAkey', authority + '.key', '-addext', 'subjectAltName=DNS:localhost',
             *(word for extension in extensions for word in ('-addext', extension)))
        return f'cert_file: "{own}.pem", key_file: "{own}.key", ca_file: "{authority}.pem", timeout: 10'

    def answer_ocsp(self, port, good, revoked=()):
        """Starts a responder that knows the certificates with these names."""
        with open(self.folder + '/index', 'w') as index:
            for name in (*good, *revoked):
                state, since = ('V', '') if name in good else ('R', '200101000000Z')
                serial = subprocess.check_output(f'openssl x509 -noout -serial -in {name}.pem'.split(), cwd=self.folder, text=True)
                index.write(f'{state}\t491231000000Z\t{since}\t{serial[7:-1]}\tunknown\t/CN={name}\n')
        responder = subprocess.Popen(f'openssl ocsp -index index -port {port} -rsigner ca.pem -rkey ca.key -CA ca.pem -ndays 1'.split(),
                                     cwd=self.folder, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
        self.callback(responder.kill)
        responder.stdout.readline()


def main(description, scenarios, kinds):
    """Runs scenarios, which take a lab and the kinds of its servers, and may return a remark."""
    known = {scenario.__name__: scenario for scenario in scenarios}
    parser = argparse.ArgumentParser(description=description)
    parser.add_argument('natrium', help='bin/nats-server of Natrium')
    parser.add_argument('reference', help='a nats-server; with commas also older ones, which are the kinds S and T')
    parser.add_argument('scenario', nargs='*', help='of ' + ', '.join(known))
    parser.add_argument('--kinds', default=kinds, help=f'a letter for each server, N or R (default {kinds})')
    parser.add_argument('--logs', action='store_true', help='show the end of each log after a failure')
    given = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    programs, failures = dict(zip('NRST', [given.natrium, *given.reference.split(',')])), 0
    for name, letters in itertools.product(given.scenario or known, given.kinds.split(',')):
        with Lab(programs) as lab:
            try:
                print('ok    ', name, letters, known[name](lab, letters) or '', flush=True)
            except Exception as failure:
                failures += 1
                places = ' '.join(f'{at.name}:{at.lineno}' for at in traceback.extract_tb(failure.__traceback__)[1:])
                print('BAD   ', name, letters, repr(failure), 'at', places, flush=True)
                for server in lab.servers:
                    if given.logs and server.process:
                        print('---', server.name, *server.log().splitlines()[-15:], sep='\n')
    sys.exit(failures > 0)
