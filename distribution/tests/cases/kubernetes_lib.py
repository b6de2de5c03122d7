"""A Kubernetes API server without nodes, and the servers of the Helm chart as plain processes. Not a case."""

import atexit
import json
import os
import re
import subprocess
import tempfile
from pathlib import Path
from typing import Any

import peer
from alerts_lib import tool
from cluster_lib import Cluster, port, until

ISSUER = "https://kubernetes.default.svc.cluster.local"


def run(program: str, *arguments: str, text: str | None = None) -> str:
    return subprocess.check_output([tool(program), *arguments], input=text, text=True, timeout=150)


def start(program: str, *arguments: str) -> peer.ServerProcess:
    process = peer.ServerProcess(tempfile.mkdtemp() + "/log")
    process.launch([tool(program), *arguments])
    atexit.register(process.kill)
    return process


class ApiServer:
    """etcd and kube-apiserver. From now on, KUBECONFIG names them."""

    def __init__(self) -> None:
        self.folder = folder = Path(tempfile.mkdtemp())
        secure, etcd, token = port(), f"http://127.0.0.1:{port()}", os.urandom(16).hex()
        self.url, self.ca_file = f"https://127.0.0.1:{secure}", f"{folder}/apiserver.crt"
        run("openssl", "genrsa", "-out", f"{folder}/signer.key", "2048")
        (folder / "users.csv").write_text(f"{token},admin,admin,system:masters\n")
        (folder / "config").write_text(json.dumps({
            "current-context": "case", "contexts": [{"name": "case", "context": {"cluster": "case", "user": "admin"}}],
            "clusters": [{"name": "case", "cluster": {"server": self.url, "certificate-authority": self.ca_file}}],
            "users": [{"name": "admin", "user": {"token": token}}]}))
        os.environ.update(KUBECONFIG=f"{folder}/config", KUBECACHEDIR=f"{folder}/cache")
        start("etcd", f"--data-dir={folder}/etcd", f"--listen-client-urls={etcd}", f"--advertise-client-urls={etcd}")
        server = start(
            "kube-apiserver", f"--etcd-servers={etcd}", f"--cert-dir={folder}", f"--secure-port={secure}", "--bind-address=127.0.0.1",
            "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none", "--authorization-mode=RBAC", f"--token-auth-file={folder}/users.csv",
            f"--service-account-issuer={ISSUER}", f"--service-account-key-file={folder}/signer.key",
            f"--service-account-signing-key-file={folder}/signer.key")
        if until(lambda: subprocess.run([tool("kubectl"), "get", "--raw=/readyz"], capture_output=True).stdout, b"ok", 90) != b"ok":
            raise RuntimeError(server.log()[-2000:])


def get(*what: str) -> Any:
    return json.loads(run("kubectl", "get", "--output=json", *what))


def apply(*resources: dict[str, Any]) -> None:
    run("kubectl", "apply", "--filename=-", text="\n".join(map(json.dumps, resources)))


def declare_pod_monitors() -> None:
    """Stands in for the Prometheus Operator's definition, without its schema."""
    name = "podmonitors.monitoring.coreos.com"
    schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    apply({"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "metadata": {"name": name},
           "spec": {"group": "monitoring.coreos.com", "scope": "Namespaced", "names": {"kind": "PodMonitor", "plural": "podmonitors"},
                    "versions": [{"name": "v1", "served": True, "storage": True, "schema": schema}]}})
    run("kubectl", "wait", "--for=condition=Established", "crd/" + name)


class Pods(Cluster):
    """The release "nats". Only the ports, host names and folders of its configuration are replaced."""

    def __init__(self) -> None:
        stateful_set = get("statefulset/nats")["spec"]
        self.template, self.config = stateful_set["template"], get("configmap/nats-config")["data"]["nats.conf"]
        self.container = self.template["spec"]["containers"][0]
        super().__init__(names=[f"nats-{ordinal}" for ordinal in range(stateful_set["replicas"])])

    def launch(self, name: str, *_: Any, **__: Any) -> None:
        place = self.place(name)
        own = {"4222": place["port"], "6222": place["route"], "8222": place["http"], "/data": place["dir"], "/var/run/nats": place["dir"],
               **{f"{pod}.nats-headless:6222": f"127.0.0.1:{other['route']}" for pod, other in self.places.items()}}
        config = re.sub(r'(?<=[ "/])(' + "|".join(own) + r")\b", lambda found: str(own[found[0]]), self.config)
        env = {each["name"]: each.get("value", "").replace("$(POD_NAME)", name) for each in self.container["env"]}
        self.running[name] = peer.Server(config, folder=place["dir"], port=place["port"], env=env, ready=False)

    def passes_probes(self, name: str) -> bool:
        paths = (self.container[kind + "Probe"]["httpGet"]["path"] for kind in ("startup", "readiness", "liveness"))
        return all(self.http(name, path).get("status") == "ok" for path in paths)
