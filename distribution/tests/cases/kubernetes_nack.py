"""The Helm chart with the shipped values: NACK manages JetStream without drift, a service account logs in, and lost pods raise an alert.

NATS_CHART names the chart's folder or archive, and NACK_CRDS the file deploy/crds.yml of NACK. The case watches for drift
for DRIFT_SECONDS, by default 300. It has a network of its own, and runs no kubelet.
"""
# case: gate=search seconds=400 cpu=200 needs=prometheus,openssl,unshare,ip,nats,etcd,kube-apiserver,kubectl,helm,jetstream-controller,NATS_CHART,NACK_CRDS

import json
import os
import signal
import subprocess
import time

from alerts_lib import SHIPPED, Prometheus
from cluster_lib import problem, until
from kubernetes_lib import ISSUER, ApiServer, Pods, apply, declare_pod_monitors, get, run, start
from peer import check, done, note
from platform_lib import Limit, unshare

KINDS = "streams,consumers,keyvalues,objectstores"
# By the API subject of its info: a resource's kind, its spec, a change of that, and what the server must then report.
RESOURCES = {
    "STREAM.INFO.orders": ("Stream", {"name": "orders", "subjects": ["shop.*"], "storage": "file", "replicas": 3, "metadata": {"team": "shop"}},
                           {"maxAge": "1h"}, {"max_age": 3600 * 10**9}),
    "STREAM.INFO.jobs": ("Stream", {"name": "jobs", "storage": "file", "retention": "workqueue", "compression": "s2"}, {"replicas": 3}, {"num_replicas": 3}),
    "STREAM.INFO.copy": ("Stream", {"name": "copy", "storage": "file", "mirror": {"name": "orders"}}, {"maxMsgs": 9}, {"max_msgs": 9}),
    "STREAM.INFO.KV_prices": ("KeyValue", {"bucket": "prices", "storage": "file", "replicas": 3}, {"history": 5}, {"max_msgs_per_subject": 5}),
    "STREAM.INFO.OBJ_files": ("ObjectStore", {"bucket": "files", "storage": "file", "replicas": 3}, {"maxBytes": 10**8}, {"max_bytes": 10**8}),
    "CONSUMER.INFO.orders.pull": ("Consumer", {"streamName": "orders", "durableName": "pull", "ackPolicy": "explicit"},
                                  {"maxAckPending": 2}, {"max_ack_pending": 2}),
    "CONSUMER.INFO.orders.push": ("Consumer", {"streamName": "orders", "durableName": "push", "ackPolicy": "explicit", "deliverSubject": "out"},
                                  {"maxDeliver": 7}, {"max_deliver": 7}),
}


def declare(is_changed):
    apply(*({"apiVersion": "jetstream.nats.io/v1beta2", "kind": kind, "metadata": {"name": f"resource-{number}"},
             "spec": {**spec, **(change if is_changed else {})}} for number, (kind, spec, change, _) in enumerate(RESOURCES.values())))
    if not check("all resources are ready", until(unready, [], 60) == [], unready()):
        done()


def unready():
    statuses = ((each["metadata"]["generation"], each.get("status", {})) for each in get(KINDS)["items"])
    return [status for generation, status in statuses if status.get("observedGeneration") != generation or status["conditions"][0]["status"] != "True"]


def publishes(namespace, audience):
    token = run("kubectl", "create", "token", "client", "--namespace", namespace, "--audience", audience).strip()
    command = ["nats", "--no-context", "--server", addresses[0], "--token", token, "--inbox-prefix=_INBOX_shop", "publish", "--jetstream", "shop.paid", "x"]
    return subprocess.run(command, capture_output=True, timeout=60).returncode == 0


unshare("net")
api = ApiServer()
declare_pod_monitors()
run("kubectl", "apply", "--filename", os.environ["NACK_CRDS"])
for name in ("shop", "other"):
    run("kubectl", "create", "namespace", name)
    run("kubectl", "create", "serviceaccount", "client", "--namespace", name)
run("kubectl", "create", "serviceaccount", "server")
(api.folder / "token").write_text(run("kubectl", "create", "token", "server"))
rule = {"match": {"kubernetes.io.namespace": ["shop"]}, "account": "APP",
        "permissions": {"publish": "{{kubernetes.io.namespace}}.>", "subscribe": "_INBOX_{{kubernetes.io.namespace}}.>"}}
issuer = {"issuer": ISSUER, "audience": "nats", "algorithms": ["RS256"], "jwks_url": api.url + "/openid/v1/jwks",
          "ca_file": api.ca_file, "bearer_token_file": f"{api.folder}/token", "rules": [rule]}
logins = {"accounts": {"APP": {"jetstream": "enabled", "users": [{"user": "app", "password": "p"}]}}, "plugins": {"auth-oidc": {"issuers": [issuer]}}}
run("helm", "install", "nats", os.environ["NATS_CHART"], f"--values={SHIPPED.parent}/conf/helm-values.yaml", "--values=-",
    "--set=container.env.NATRIUM_PLUGINS=auth-oidc", text=json.dumps({"config": {"merge": logins}}))
Limit(2048)
pods = Pods()
check("the chart's probes pass", all(pods.passes_probes(name) for name in pods.running))

addresses = [f"127.0.0.1:{place['port']}" for place in pods.places.values()]
nack = start("jetstream-controller", "--control-loop", "--sync-interval=10s", f"--cache-dir={api.folder}/nack",
             "-s", ",".join("nats://app:p@" + each for each in addresses))
js = pods.client()
declare(is_changed=False)
check("NACK has created everything", not any(problem(js.api(subject)) for subject in RESOURCES))
declare(is_changed=True)
for subject, (*_, expected) in RESOURCES.items():
    check(f"{subject} has {expected}", expected.items() <= js.api(subject)["config"].items())

check("a service account's token logs in", publishes("shop", "nats") and js.state("orders")["messages"] == 1)
check("not with another namespace or audience", not publishes("other", "nats") and not publishes("shop", "vault"))

seconds = int(os.environ.get("DRIFT_SECONDS", "300"))
note("watching for drift", f"{seconds} s")
since, end = len(nack.log()), time.time() + seconds
js.api("STREAM.LEADER.STEPDOWN.orders")
while time.time() < end:  # the consumer waits in turn for pulls, acknowledgements and messages
    js.fill_stream("shop.new", 2)
    time.sleep(2)
    held = js.fetch("orders", "pull")
    time.sleep(2)
    for message in held:
        js.ack(message)
    time.sleep(2)
changes = [line for line in nack.log()[since:].splitlines() if any(word in line for word in ("drifted", "Updating", "Creating"))]
check("NACK sees no drift", not changes and not unready(), changes)
js.api("STREAM.UPDATE.orders", {**js.api("STREAM.INFO.orders")["config"], "max_age": 0})
check("but it sees a real one", nack.wait_for("drifted", 30, since))

run("kubectl", "delete", "consumers", "--all")
check("NACK has deleted the consumers", js.state("orders")["consumer_count"] == 0)
run("kubectl", "delete", KINDS, "--all")
check("and the streams and buckets", js.api("STREAM.NAMES")["total"] == 0)

policy = get("networkpolicy/nats-routes")["spec"]
routes, others = policy["ingress"]
check("only the servers reach the port of routes", policy["podSelector"]["matchLabels"].items() <= pods.template["metadata"]["labels"].items()
      and routes["from"] == [{"podSelector": policy["podSelector"]}] and [each["port"] for each in routes["ports"]] == [6222]
      and not any(each["port"] <= 6222 <= each["endPort"] for each in others["ports"] if "endPort" in each), policy)
monitor = get("podmonitor/nats-natrium")["spec"]
ports = {each["name"]: each["containerPort"] for each in pods.container["ports"]}
check("the PodMonitor selects the servers' own metrics", monitor["selector"]["matchLabels"].items() <= pods.template["metadata"]["labels"].items()
      and [(ports[each["port"]], each["path"]) for each in monitor["podMetricsEndpoints"]] == [(8222, "/metrics")])
prometheus = Prometheus(place["http"] for place in pods.places.values())
pods.stop("nats-2")
prometheus.configure(pods.places[name]["http"] for name in pods.running)
prometheus.send_signal(signal.SIGHUP)
until(lambda: len(prometheus.query("up")), 2, 60)
prometheus.fires("a pod and its target vanish", "NatriumServerDown", server_name="nats-2")
done()
