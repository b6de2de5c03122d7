#!/usr/bin/env python3
"""Ends a server at random moments while every feature of JetStream is at work, and checks its history.

Nothing that was acknowledged may be lost, doubled, reordered or changed, and no removed message may come back. Between the
rounds encryption is switched on, and key and cipher change. A second run on the same directory goes on with its history.

The faults `power` and `full` mount a file system of their own: run them as root, behind `unshare --mount`.
"""
import argparse
import collections
import json
import os
import pickle
import random
import subprocess
import threading
import time

from harness import Server, wait_for

SECOND = 10**9


def body(number):
    """The payload of a message is a function of its number, which it begins with."""
    dice = random.Random(number)
    return b'%d ' % number + dice.randbytes(dice.randrange(40)) * dice.choice([1, 1, 30])


def number_of(message):
    number = int(message.payload.split(b' ')[0])
    assert message.payload == body(number), f'DAMAGED {message}'
    return number


class History:
    """What was sent and what was acknowledged. It outlives the server."""

    def __init__(self):
        self.rounds = 0
        self.last = 0
        self.acknowledged = collections.defaultdict(set)
        self.sequences = {}  # in LOG, by number
        self.erasing = set()
        self.batches = []
        self.keys = {}  # the last acknowledged value of each
        self.increments = 0
        self.refused = 0
        self.key = 0
        self.cipher = 'aes'

    def number(self):
        self.last += 1
        return self.last

    def encryption(self):
        former = self.key
        if self.rounds > 2 and random.random() < 0.3:
            self.key += 1
            self.cipher = random.choice(['aes', 'chacha'])
        return f'key: key{self.key}, prev_key: key{former}, cipher: {self.cipher}' if self.key else ''


def create(client):
    client.add_stream('LOG', subjects=['in.*'], allow_atomic=True, allow_batched=True,
                      subject_transform=dict(src='in.*', dest='log.{{wildcard(1)}}'), republish=dict(src='>', dest='again.>'))
    client.add_consumer('LOG', 'reader', ack_wait=SECOND)
    client.add_stream('MIRROR', mirror=dict(name='LOG'), compression='s2')
    client.add_stream('SOURCED', sources=[dict(name='LOG')])
    client.add_stream('QUEUE', retention='workqueue')
    client.add_stream('DRAIN', sources=[dict(name='QUEUE')])
    client.add_stream('KEYS', subjects=['key.*'], max_msgs_per_subject=1, compression='s2')
    client.add_stream('COUNT', allow_msg_counter=True, max_msgs=5)
    client.add_stream('PLANS', subjects=['plan.*', 'fired'], allow_msg_schedules=True, allow_rollup_hdrs=True)
    client.add_stream('CHURN', subjects=['churn', 'again.>'], max_bytes=3 << 20, allow_msg_ttl=True, persist_mode='async')


class Load:
    """Operations at random. Each notes in the history what it is promised."""

    def __init__(self, client, history):
        self.client = client
        self.history = history
        self.config = client.api('STREAM.INFO.LOG')['config']
        client.subscribe('pulled', self.delivered)
        client.subscribe('fast.>', self.fast_answer)

    def run(self, operations):
        weights = {self.publish: 8, self.atomic: 2, self.fast: 2, self.enqueue: 4, self.put: 8, self.count: 4, self.plan: 1,
                   self.pull: 2, self.erase: 0.3, self.churn: 3, self.compress: 0.2, self.come_and_go: 0.2}
        for _ in range(operations):
            random.choices(list(weights), weights.values())[0]()
            self.client.settle(30)
        self.client.settle()

    def send(self, subject, payload, note=id, headers=None):
        def answered(message):
            answer = json.loads(message.payload or '{"error":1}')
            if 'error' in answer:
                self.history.refused += 1
            else:
                note(answer)
        self.client.publish(subject, payload, headers, then=answered)

    def noting(self, kind, *numbers):
        return lambda answer: self.history.acknowledged[kind].update(numbers)

    def publish(self):
        number = self.history.number()

        def note(answer):
            self.noting('LOG', number)(answer)
            self.history.sequences[number] = answer['seq']
        for _ in range(random.choice([1, 1, 2])):
            self.send(f'in.{number % 9}', body(number), note, {'Nats-Msg-Id': number})

    def atomic(self):
        numbers = [self.history.number() for _ in range(random.randint(2, 6))]
        self.history.batches.append(numbers)
        for place, number in enumerate(numbers, 1):
            headers = {'Nats-Batch-Id': numbers[0], 'Nats-Batch-Sequence': place}
            if number == numbers[-1]:
                self.send('in.atomic', body(number), self.noting('LOG', *numbers), {**headers, 'Nats-Batch-Commit': 1})
            else:
                self.client.publish('in.atomic', body(number), headers)

    def fast(self):
        first = self.history.last + 1
        for place, operation in enumerate([0, 1, 2], 1):  # start, append, commit
            self.client.publish('in.fast', body(self.history.number()), reply=f'fast.{first}.10.fail.{place}.{operation}.$FI')

    def fast_answer(self, message):
        answer = json.loads(message.payload)
        if 'batch' in answer and 'error' not in answer:
            first = int(answer['batch'])
            self.history.acknowledged['LOG'].update(range(first, first + answer.get('count', 0)))

    def enqueue(self):
        number = self.history.number()
        self.send('QUEUE', body(number), self.noting('DRAIN', number))

    def put(self):
        number, key = self.history.number(), f'key.{random.randrange(200)}'
        self.send(key, body(number), lambda answer: self.history.keys.update({key: number}))

    def count(self):
        def note(answer):
            assert int(answer['val']) == answer['seq'] > self.history.increments, f'the counter is wrong: {answer}'
            self.history.increments = answer['seq']
        self.send('COUNT', b'', note, {'Nats-Incr': '+1'})

    def plan(self):
        number = self.history.number()
        due = time.strftime('%Y-%m-%dT%H:%M:%SZ', time.gmtime(time.time() + 1 - OPTIONS.clock_range))
        self.send(f'plan.{number}', body(number), self.noting('PLANS', number),
                  {'Nats-Schedule': '@at ' + due, 'Nats-Schedule-Target': 'fired'})

    def pull(self):
        self.client.publish('$JS.API.CONSUMER.MSG.NEXT.LOG.reader', b'{"batch":5,"no_wait":true}', reply='pulled')

    def delivered(self, message):
        if message.reply:
            number = number_of(message)
            assert number not in self.history.acknowledged['consumed'], f'{number} is delivered after its acknowledgement'
            if OPTIONS.fault != 'full':  # there nobody answers
                self.client.publish(message.reply, b'+ACK', then=self.noting('consumed', number))

    def erase(self):
        if self.history.sequences:
            number, sequence = random.choice(list(self.history.sequences.items()))
            self.history.erasing.add(number)
            self.send('$JS.API.STREAM.MSG.DELETE.LOG', b'{"seq":%d}' % sequence, self.noting('erased', number))

    def churn(self):
        self.send('churn', os.urandom(random.randrange(200_000)), headers={'Nats-TTL': '1s'})

    def compress(self):
        self.config['compression'] = random.choice(['s2', 'none'])
        self.send('$JS.API.STREAM.UPDATE.LOG', json.dumps(self.config).encode())

    def come_and_go(self):
        self.client.publish('GUEST', b'guest')
        verb, request = random.choice([('CREATE', b'{"name":"GUEST"}'), ('DELETE', b'')])
        self.client.publish(f'$JS.API.STREAM.{verb}.GUEST', request, then=id)


def numbers_in(client, stream, promised):
    """The sequences of a stream by number."""
    found = [(number_of(message), message.sequence) for message in client.messages(stream)]
    assert len(dict(found)) == len(found), f'DOUBLED in {stream}'
    assert stream == 'PLANS' or found == sorted(found), f'REORDERED in {stream}'
    lost = promised - dict(found).keys()
    assert not lost and 'lost' not in client.state(stream), f'LOST in {stream}: {sorted(lost)}'
    return dict(found)


def check(client, history):
    acknowledged = history.acknowledged
    last = json.loads(client.request('in.last', body(history.number())).payload)['seq']
    log = numbers_in(client, 'LOG', acknowledged['LOG'] - history.erasing)
    assert not log.keys() & acknowledged['erased'], 'an erased message is back'
    assert all(log.get(number, sequence) == sequence for number, sequence in history.sequences.items()), 'a sequence has changed'
    for batch in history.batches:
        places = [log[number] for number in batch if number in log]
        assert not places or places == list(range(places[0], places[0] + len(batch))), f'a part of the batch {batch}'
    acknowledged['LOG'].update(log)  # what was served has to stay too
    wait_for(lambda: client.state('MIRROR')['last_seq'] == last, 'the mirror')
    assert numbers_in(client, 'MIRROR', log.keys()).items() >= log.items(), 'the mirror has other sequences'
    wait_for(lambda: client.api('STREAM.INFO.SOURCED')['sources'][0].get('seq') == last, 'the source')
    client.state('SOURCED')  # answers when the copies are stored
    numbers_in(client, 'SOURCED', log.keys())
    wait_for(lambda: client.state('QUEUE')['messages'] == 0, 'the work queue')
    numbers_in(client, 'DRAIN', acknowledged['DRAIN'])
    wait_for(lambda: 'subjects' not in client.api('STREAM.INFO.PLANS', subjects_filter='plan.*')['state'], 'the schedules')
    numbers_in(client, 'PLANS', acknowledged['PLANS'])
    values = {message.subject: number_of(message) for message in client.messages('KEYS')}
    assert len(values) == client.state('KEYS')['messages'], 'a replaced value is back'
    assert all(values[key] >= number for key, number in history.keys.items()), 'LOST in KEYS'
    assert client.state('COUNT')['last_seq'] >= history.increments, 'LOST in COUNT'


def shell(command):
    subprocess.run(command, shell=True, check=True, cwd=OPTIONS.directory)


def one_round(history):
    command = OPTIONS.commands[history.rounds % len(OPTIONS.commands)]
    settings = command, f'{OPTIONS.directory}/store', f'scrub_interval: "5s"\n{history.encryption()}'
    if random.random() < 0.2:
        starting = Server(*settings)
        wait_for(lambda: 'Using configuration' in starting.log(), 'the start')
        time.sleep(random.random())
        starting.kill()
    with Server(*settings) as server:
        if history.rounds == 0:
            create(server.client)
        check(server.client, history)
        load = Load(server.client, history)
        if OPTIONS.fault == 'full':
            ballast = threading.Timer(random.random(), shell, ['! cat /dev/zero > store/ballast 2> /dev/null'])
            ballast.start()
            while ballast.is_alive():  # the disk becomes full while the server writes large batches
                load.churn()
                load.run(1)
            shell('! cat /dev/zero >> store/ballast 2> /dev/null')  # takes what the server has freed meanwhile
            refused = history.refused
            wait_for(lambda: load.run(200) or history.refused > refused + 500, 'a full disk')
            shell('rm store/ballast')
            wait_for(lambda: b'error' not in server.client.request('churn').payload, 'the server to notice the room')
            check(server.client, history)
        load.run(random.randrange(400))
        threading.Timer(random.uniform(0, 0.7), server.kill).start()
        try:
            load.run(10**9)
        except ConnectionError:
            server.process.wait()
        errors = [line for line in server.log().splitlines() if '[ERR]' in line and 'No space left' not in line]
        assert not errors, errors
    if OPTIONS.fault == 'power':  # the image lacks what the file system has not written yet
        shell('cp disk cut && umount store && mv cut disk && mount -o loop disk store')
    history.rounds += 1


def main():
    os.makedirs(f'{OPTIONS.directory}/store', exist_ok=True)
    kept = f'{OPTIONS.directory}/history'
    history = History()
    if os.path.exists(kept):
        with open(kept, 'rb') as file:
            history = pickle.load(file)
    if OPTIONS.fault != 'kill':
        shell('(test -f disk || mkfs.ext4 -q -m 0 disk 300M) && mount -o loop disk store')
    end = time.monotonic() + OPTIONS.seconds
    while history.rounds < OPTIONS.rounds and time.monotonic() < end:
        one_round(history)
        with open(kept, 'wb') as file:
            pickle.dump(history, file)
    counts = {kind: len(numbers) for kind, numbers in history.acknowledged.items()}
    print(f'{history.rounds} rounds, {history.key} keys, {history.refused} refused, {history.increments} increments, {counts}')


if __name__ == '__main__':
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument('directory', type=os.path.abspath)
    parser.add_argument('commands', nargs='+', help='commands that start the server; the rounds take them in turn')
    parser.add_argument('--fault', choices=['kill', 'power', 'full'], default='kill')
    parser.add_argument('--rounds', type=int, default=100)
    parser.add_argument('--seconds', type=int, default=86400, help='no round begins after this time')
    parser.add_argument('--clock-range', type=int, default=0, help='seconds by which a command sets the clock back')
    OPTIONS = parser.parse_args()
    main()
