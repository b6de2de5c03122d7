#!/usr/bin/env python3
"""Stands in for nats-server in suites that start one server with `-c FILE`, and makes it one of a cluster of three.

MEMBER names the real program. The two others have the same file with other names, ports and stores, and end with the first.
The first one's log says "Server is ready" only when the cluster is healthy.
"""
import os
import pathlib
import re
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / 'rig'))
from cluster_rig import cluster_block, lasting_port as free_port
from rig import ServerProcess, http_get, wait_until


def is_healthy(config):
    port = int(re.search(r'http: ".*:(\d+)"', config)[1])
    try:
        return http_get(port, '/healthz')[0] == 200
    except OSError:
        return False


def pass_log(lines, configs):
    for line in lines:
        if 'Server is ready' in line:
            wait_until(lambda: all(map(is_healthy, configs)), 'a healthy cluster', 60)
        print(line, end='', flush=True)


def join_cluster(program, file):
    """Starts the others, and gives the file of the first server."""
    routes = [free_port() for _ in range(3)]
    files, configs = [file.with_suffix(f'.{n}.conf') for n in range(3)], [file.read_text()]
    for n in (1, 2):
        moved = re.sub(r'127\.0\.0\.1:\d+', lambda _: f'127.0.0.1:{free_port()}', configs[0])
        renamed = re.sub(r'server_name: \S+', f'server_name: other-{n}', moved)  # filters match any part of a name
        configs.append(re.sub(r'(store_dir: "[^"]*)', rf'\1-{n}', renamed))
    for own, config, route in zip(files, [f'include "{file.name}"', *configs[1:]], routes):
        own.write_text(f'{config}\n' + cluster_block('C', route, routes))
    log, writer = os.pipe()
    if os.fork() == 0:
        os.close(writer)
        others = [ServerProcess(f'{own}.log') for own in files[1:]]
        try:
            for other, own in zip(others, files[1:]):
                other.launch([program, '-c', own])
            pass_log(open(log), configs)
        finally:
            for other in others:
                other.kill()
        sys.exit()
    os.dup2(writer, 2)
    return files[0]


if __name__ == '__main__':
    server, arguments = os.environ['MEMBER'], sys.argv[1:]
    if len(arguments) == 2 and arguments[0] == '-c':
        arguments[1] = join_cluster(server, pathlib.Path(arguments[1]))
    os.execv(server, [server, *arguments])
