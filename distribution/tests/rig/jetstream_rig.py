"""A server with JetStream and a client of its API, for tools that move many messages. Standard library only."""
import collections
import itertools
import json
import os
import signal
import subprocess

from rig import Connection, Delivery, ServerProcess, free_port

CLI = os.environ.get('NATS_CLI', 'nats')
PATIENCE = 60

signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that the servers end with the script

Message = collections.namedtuple('Message', 'subject reply headers payload')
Stored = collections.namedtuple('Stored', 'sequence time subject headers payload')


class Server(ServerProcess):
    """A server with JetStream on a store_dir. Its configuration and its log lie beside that."""

    def __init__(self, command, store, jetstream='', more=''):
        super().__init__(f'{store}.log', own_group=True)
        self.port = free_port()
        with open(f'{store}.conf', 'w') as conf:
            conf.write(f'listen: "127.0.0.1:{self.port}"\njetstream {{ store_dir: "{store}"\n{jetstream}\n}}\n{more}\n')
        self.launch(command.split() + ['-c', f'{store}.conf'])

    def __enter__(self):
        try:
            self.await_start(PATIENCE)
            self.client = Client(self.port)
            return self
        except BaseException:
            self.kill()
            raise

    def __exit__(self, *failure):
        self.stop()

    def command(self, words):
        return [CLI, '-s', f'127.0.0.1:{self.port}', '--timeout', '30s', *words.split()]

    def nats(self, words):
        """Runs the official command line."""
        done = subprocess.run(self.command(words), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        assert done.returncode == 0, f'nats {words}: {done.stdout}'
        return done.stdout


class Client(Connection):
    """Calls handlers from `step`, on the thread of the caller. A lost connection is a ConnectionError."""

    def __init__(self, port):
        super().__init__(port, timeout=PATIENCE)
        self.prefix = '_INBOX.' + os.urandom(4).hex()
        self.numbers = itertools.count(1)
        self.subscriptions = {}
        self.waiting = {}
        self.hello({'verbose': False, 'headers': True, 'no_responders': True})
        self.subscribe(self.prefix + '.*', lambda answer: self.waiting.pop(answer.subject, id)(answer))

    def subscribe(self, subject, handler):
        number = next(self.numbers)
        self.subscriptions[number] = handler
        self.sub(subject, number)

    def publish(self, subject, payload=b'', headers=None, reply='', then=None):
        if then:
            reply = f'{self.prefix}.{next(self.numbers)}'
            self.waiting[reply] = then
        self.pub(subject, payload, reply, headers)

    def step(self):
        try:
            frame = self.frame()
        except EOFError as closed:
            raise ConnectionError(closed) from closed
        if frame == 'PING':
            self.send('PONG\r\n')
        elif isinstance(frame, Delivery):
            self.subscriptions[int(frame.sid)](Message(frame.subject, frame.reply, frame.headers, frame.data))

    def settle(self, most=0):
        """Waits until so many requests at most have no answer."""
        while len(self.waiting) > most:
            self.step()

    def request(self, subject, payload=b'', headers=None):
        answers = []
        self.publish(subject, payload, headers, then=answers.append)
        while not answers:
            self.step()
        return answers[0]

    def api(self, path, **fields):
        answer = json.loads(self.request('$JS.API.' + path, json.dumps(fields).encode() if fields else b'').payload)
        assert 'error' not in answer, f'{path}: {answer}'
        return answer

    def add_stream(self, name, **config):
        return self.api('STREAM.CREATE.' + name, name=name, allow_direct=True, **config)

    def add_consumer(self, stream, name, **config):
        config = dict(durable_name=name, ack_policy='explicit', **config)
        return self.api(f'CONSUMER.CREATE.{stream}.{name}', stream_name=stream, config=config)

    def state(self, stream):
        return self.api('STREAM.INFO.' + stream)['state']

    def gather(self, subject, most, **fields):
        """The answers to a request, up to a status or to a number."""
        inbox = f'{self.prefix}.many.{next(self.numbers)}'
        answers = []
        self.subscribe(inbox, answers.append)
        self.publish(subject, json.dumps(fields).encode(), reply=inbox)
        while len(answers) < most and not (answers and answers[-1].headers.startswith(b'NATS/1.0 ')):
            self.step()
        found = [each for each in answers if not each.headers.startswith(b'NATS/1.0 ')]
        answers.clear()
        return found

    def fetch(self, stream, consumer, count):
        return self.gather(f'$JS.API.CONSUMER.MSG.NEXT.{stream}.{consumer}', count, batch=count, no_wait=True)

    def messages(self, stream):
        """All messages of a stream, by direct gets."""
        sequence = 0
        while batch := self.gather('$JS.API.DIRECT.GET.' + stream, 1001, seq=sequence + 1, batch=1000,
                                   max_bytes=8 << 20, next_by_subj='>'):
            for each in batch:
                headers = dict(line.split(': ', 1) for line in each.headers.decode().split('\r\n')[1:-2])
                for added in ('Nats-Stream', 'Nats-Num-Pending', 'Nats-Last-Sequence'):
                    headers.pop(added, None)
                sequence = int(headers.pop('Nats-Sequence'))
                yield Stored(sequence, headers.pop('Nats-Time-Stamp'), headers.pop('Nats-Subject'), headers, each.payload)
