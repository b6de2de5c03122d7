#!/usr/bin/env python3
"""Runs the servers of a StatefulSet with Podman, as a kubelet would.

Reads Kubernetes manifests of a JetStream cluster from standard input. Arguments, environment, mounts, probes
and the preStop hook come from there. Sidecars do not run: this script sends the reloader's SIGHUP itself.
Needs root, PyYAML, and the programs podman and nats.
"""
import contextlib
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import time
import urllib.request

import yaml

NETWORK = f'natrium-trial-{os.getpid()}'
HTTP = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def run(*command):
    return subprocess.run(command, check=True, text=True, stdout=subprocess.PIPE).stdout.strip()


def wait_for(what, condition):
    end = time.monotonic() + 120
    while time.monotonic() < end:
        with contextlib.suppress(OSError, subprocess.CalledProcessError):  # not up yet
            if condition():
                print('ok:', what, flush=True)
                return
        time.sleep(0.5)
    raise SystemExit('FAILED: ' + what)


class Pod:
    def __init__(self, stateful_set, config_maps, ordinal, work):
        spec = stateful_set['spec']['template']['spec']
        self.name = f"{stateful_set['metadata']['name']}-{ordinal}"
        self.id = f'{NETWORK}-{ordinal}'
        self.host = f"{self.name}.{stateful_set['spec']['serviceName']}"
        self.container = spec['containers'][0]
        self.folder = work / self.name
        self.address = None
        volumes = {volume['name']: volume for volume in spec['volumes']}
        group = spec.get('securityContext', {}).get('fsGroup', 0)
        for mount in self.container['volumeMounts']:
            folder = self.folder / mount['name']
            volume = volumes.get(mount['name'], {})
            folder.mkdir(parents=True)
            os.chown(folder, 0, group)
            folder.chmod(0o777 if 'emptyDir' in volume else 0o775 if group and not volume else 0o755)
            if 'configMap' in volume:
                for file, text in config_maps[volume['configMap']['name']].items():
                    (folder / file).write_text(text)

    def start(self):
        options = [f"--volume={self.folder / mount['name']}:{mount['mountPath']}" for mount in self.container['volumeMounts']]
        for variable in self.container['env']:
            options.append(f"--env={variable['name']}={variable.get('value', self.name).replace('$(POD_NAME)', self.name)}")
        run('podman', 'run', '--detach', '--pull=never', '--read-only', '--read-only-tmpfs=false',
            '--name', self.id, '--network', NETWORK, '--network-alias', self.host, *options,
            self.container['image'], *self.container['args'])
        self.address = run('podman', 'inspect', '-f', '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}', self.id)

    def get(self, path, port='monitor'):
        number = next(each['containerPort'] for each in self.container['ports'] if each['name'] == port)
        with HTTP.open(f'http://{self.address}:{number}{path}', timeout=5) as answer:
            return json.load(answer)

    def pass_probes(self):
        for probe in ('startupProbe', 'readinessProbe', 'livenessProbe'):
            wait_for(f'{probe} of {self.name}', lambda: self.get(**self.container[probe]['httpGet']))
        if '\nUid:\t1000\t' not in run('podman', 'exec', self.id, 'cat', '/proc/1/status'):
            raise SystemExit(f'FAILED: {self.name} does not run as user 1000')

    def reload(self):
        file = self.folder / 'config' / 'nats.conf'
        file.write_text(file.read_text().replace('{', '{\n"max_payload": 12345,', 1))
        run('podman', 'exec', self.id, 'sh', '-c', 'kill -HUP ' + (self.folder / 'pid' / 'nats.pid').read_text())
        wait_for(f'reload of {self.name}', lambda: self.get('/varz')['max_payload'] == 12345)

    def stop(self):
        # The hook may die with the container, so its status says nothing.
        subprocess.run(['podman', 'exec', self.id, *self.container['lifecycle']['preStop']['exec']['command']])
        state = ('podman', 'inspect', '-f', '{{.State.Running}} {{.State.ExitCode}}', self.id)
        wait_for(f'preStop ends {self.name}', lambda: run(*state) == 'false 0')
        self.remove()

    def remove(self):
        log = subprocess.run(['podman', 'logs', self.id], text=True, capture_output=True).stderr
        print(*[line for line in log.splitlines() if '[INF]' not in line][-5:], sep='\n')
        run('podman', 'rm', '--force', '--ignore', '--volumes', '--time=0', self.id)

    def nats(self, command):
        return run('nats', '--no-context', '--timeout=30s', '--server', self.address, *command.split())


def main():
    manifests = [each for each in yaml.safe_load_all(sys.stdin) if each]
    stateful_set = next(each for each in manifests if each['kind'] == 'StatefulSet')
    config_maps = {each['metadata']['name']: each['data'] for each in manifests if each['kind'] == 'ConfigMap'}
    with tempfile.TemporaryDirectory() as work, contextlib.ExitStack() as cleanup:
        run('podman', 'network', 'create', NETWORK)
        cleanup.callback(run, 'podman', 'network', 'rm', NETWORK)
        pods = [Pod(stateful_set, config_maps, ordinal, pathlib.Path(work))
                for ordinal in range(stateful_set['spec']['replicas'])]
        for pod in pods:
            cleanup.callback(pod.remove)
            pod.start()
        for pod in pods:
            pod.pass_probes()
        wait_for('a replicated bucket', lambda: pods[0].nats(f'kv add colors --replicas {len(pods)}'))
        pods[0].nats('kv put colors sky blue')
        for pod in reversed(pods):
            pod.reload()
            pod.stop()
            pod.start()
            pod.pass_probes()
            wait_for(f'the value at {pod.name}', lambda: pod.nats('kv get colors sky --raw') == 'blue')


if __name__ == '__main__':
    main()
