"""Gives the replicas of a cluster different histories. Not a case."""

import base64
import os
import shutil
from collections.abc import Callable
from typing import Any

from cluster_lib import Cluster, Worker, problem, until


def store(cluster: Cluster, name: str) -> str:
    return os.path.join(cluster.places[name]["dir"], "store")


def put(js: Worker, subject: str, text: str, count: int = 1) -> None:
    for _ in range(count):
        assert not problem(answer := js.put(subject, text)), answer


def body(js: Worker, stream: str, sequence: int) -> str:
    answer = js.api("STREAM.MSG.GET." + stream, {"seq": sequence})
    return problem(answer) or base64.b64decode(answer["message"].get("data", "")).decode()


def five_messages(cluster: Cluster, stream: str, **config: Any) -> None:
    js = cluster.client("a")
    assert not problem(answer := js.stream(stream, subjects=[stream], num_replicas=3, **config)), answer
    assert js.whole(stream)
    put(js, stream, "first", 5)
    assert until(lambda: cluster.counts(stream), [5] * 3) == [5] * 3


def fork(cluster: Cluster, lost: Callable[[Worker], None]) -> None:
    """Only a remembers what `lost` does, because c is down and b gets an old disk. Afterwards b and c run."""
    disk = store(cluster, "b")
    cluster.stop("c")  # first, or it would know that the disk is old
    cluster.stop("b")
    shutil.copytree(disk, disk + ".old")
    cluster.start("b")
    lost(cluster.client("a"))
    cluster.kill("a", "b")
    cluster.wipe("b")
    os.rename(disk + ".old", disk)
    cluster.start("b", "c")


def orphans(cluster: Cluster, name: str) -> dict[str, Any]:
    """The orphans of a server by their former names."""
    listed = cluster.client(name, "sys").api("ORPHAN.LIST", {"server": name}).get("orphans", [])
    return {each["stream"].split("/")[0]: each for each in listed}


def adopt(cluster: Cluster, server: str, former: str, name: str) -> str:
    request = {"server": server, "account": "APP", "stream": orphans(cluster, server)[former]["stream"], "name": name}
    return str(problem(cluster.client(server, "sys").api("ORPHAN.ADOPT", request)))


def replication(cluster: Cluster, name: str) -> dict[str, int]:
    return dict(cluster.http(name, "/varz").get("replication", {}))
