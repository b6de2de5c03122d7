"""Pods with full volumes pass the chart's startup probe, because workers can drain a queue only through a ready pod."""
# case: gate=release seconds=30 cpu=25 needs=unshare

import os
import shutil
import subprocess
import tempfile

from cluster_lib import Cluster, Worker, problem, until
from peer import check, done, note
from platform_lib import Pod, unshare

JOB = "x" * 500_000


def mount(folder):
    os.makedirs(folder, exist_ok=True)
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=192m", "volume", folder], check=True)
    return folder


def fill(js, volume, replicas):
    js.stream("JOBS", subjects=["jobs"], retention="workqueue", num_replicas=replicas)
    js.consumer("JOBS", "worker")
    stored = 0
    while not problem(answer := js.ask("jobs", JOB, seconds=10)):
        stored += 1
    note(f"after {stored} jobs, with {shutil.disk_usage(volume).free >> 20} MiB free", problem(answer))
    return stored


def drain(js, stored):
    jobs = {each["seq"] for each in js.drain("JOBS", "worker", 10)}
    check("a worker gets every job", jobs >= set(range(1, stored + 1)), len(jobs))
    check("the queue takes jobs again", until(lambda: problem(js.ask("jobs", JOB)), "", 60) == "")


unshare("mount")
disk = mount(tempfile.mkdtemp())
with Pod(disk, size="192Mi") as pod:
    count = fill(Worker(pod, None), disk, 1)
with Pod(disk, size="192Mi") as pod:
    check("the startup probe passes", until(lambda: pod.page("/healthz")[0], 200, 10) == 200, pod.page("/healthz"))
    check("the disk is reported on request", pod.page("/healthz?disk=true")[0] == 503)
    check("and in the metrics and the log", 'part="disk"' in pod.page("/metrics")[1] and "MB left" in pod.log())
    drain(Worker(pod, None), count)

cluster = Cluster(jetstream="max_file_store: 192Mi", start=False)
disks = [mount(cluster.places[name]["dir"] + "/store") for name in "abc"]
cluster.start(*"abc")
count = fill(cluster.client(), disks[0], 3)
for name in "abc":
    cluster.stop(name)
    cluster.launch(name)
    check(f"the startup probe of member {name} passes", cluster.healthy(name, 30), cluster.health(name))
drain(cluster.client(), count)
done()
