#!/usr/bin/env python3
"""Asks a NATS server the requests of the recordings in plugins/jetstream and writes down its answers.

  record_jetstream_api.py --server EXE [FILE...]    rewrites the answers of the files (default: all)

Lines of a recording:
  == NAME               begins a scenario, without streams
  > SUBJECT [BODY]      a request, without the prefix $JS.API.; HEADER:VALUE words may stand before the body,
                        with ~ in place of a blank
  < ANSWER              what the server answered, without ids, times and the name of the server; `-` for nothing
  + SUBJECT [BODY]      a message that is published and acknowledged
  ? SUBJECT [BODY]      a message whose acknowledgement is written down; {} stands for an empty one
Python 3 and its standard library only.
"""
import argparse
import glob
import json
import os
import re
import sys
import tempfile
import time

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), '..', 'rig'))
from rig import Connection, Delivery, ServerProcess, publication

FILES = os.path.join(os.path.dirname(os.path.abspath(__file__)),
                     '..', '..', '..', 'plugins', 'jetstream', 'src', 'test', 'resources', 'api')
HIDDEN = {'created', 'ts', 'time', 'first_ts', 'last_ts', 'last_active', 'pause_remaining', 'cluster'}


class Client(Connection):
    """A connection that sends one request after another."""

    def __init__(self, port):
        super().__init__(port, timeout=1)
        self.count = 0
        self.frame()
        self.hello({'verbose': False, 'headers': True, 'no_responders': True})
        self.sub('_INBOX.*', 1)

    def request(self, subject, body='', headers=()):
        """Returns the answer, or None when there is none."""
        self.count += 1
        reply = f'_INBOX.{self.count}'
        self.send(publication(subject, body.encode(), reply, [h.replace(':', ': ', 1) for h in headers]))
        try:
            while True:
                frame = self.receive()
                if isinstance(frame, Delivery) and frame.subject == reply:
                    return frame.data.decode()
        except TimeoutError:
            return None


def shown(value):
    if isinstance(value, dict):
        return {k: shown(v) for k, v in value.items() if k not in HIDDEN}
    return [shown(v) for v in value] if isinstance(value, list) else value


def record(client, path):
    out = []
    for line in open(path, encoding='utf-8').read().split('\n'):
        if line.startswith('<'):
            continue
        out.append(line)
        if line.startswith('=='):
            for name in json.loads(client.request('$JS.API.STREAM.NAMES'))['streams'] or []:
                client.request('$JS.API.STREAM.DELETE.' + name)
            time.sleep(1)  # nats-server gives a stream of the same name the old messages otherwise
        elif line.startswith(('>', '+', '?')):
            subject, _, rest = line[2:].partition(' ')
            headers = []
            while m := re.match(r'([A-Z][A-Za-z-]*:\S+) ?', rest):
                headers.append(m[1].replace('~', ' '))
                rest = rest[m.end():]
            if line.startswith('+'):
                client.request(subject, rest, headers)
                continue
            answer = client.request(('$JS.API.' if line[0] == '>' else '') + subject, rest, headers)
            answer = '{}' if answer == '' else answer
            out.append('< ' + (json.dumps(shown(json.loads(answer)), separators=(',', ':')) if answer else '-'))
    with open(path, 'w', encoding='utf-8') as file:
        file.write('\n'.join(out))


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument('--server', required=True)
    parser.add_argument('files', nargs='*')
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        ports = os.path.join(folder, 'ports')
        os.mkdir(ports)
        config = os.path.join(folder, 'server.conf')
        with open(config, 'w', encoding='utf-8') as file:
            file.write(f'listen: "127.0.0.1:-1"\nports_file_dir: "{ports}"\njetstream {{ store_dir: "{folder}/js" }}\n')
        server = ServerProcess(os.path.join(folder, 'log'))
        server.launch([options.server, '-c', config])
        try:
            port = int(server.await_ports(ports)['nats'][0].rsplit(':', 1)[1])
            for path in options.files or sorted(glob.glob(FILES + '/*.txt')):
                record(Client(port), path)
        finally:
            server.stop(seconds=10)


if __name__ == '__main__':
    sys.exit(main())
