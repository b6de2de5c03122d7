"""A dead worker on a replicated stream is one alert, and each variable and query of the Grafana dashboard has data."""
# case: gate=release seconds=70 cpu=32 needs=prometheus

import json
import re
import time
from functools import partial
from string import Template

from alerts_lib import PATIENCE, SHIPPED, Prometheus, must
from cluster_lib import Cluster, until
from peer import check, done

cluster = Cluster()
js = cluster.client()
must(js.stream("ORDERS", num_replicas=3))
must(js.consumer("ORDERS", "worker", metadata={"natrium.max_delay": "1s"}))
prometheus = Prometheus((place["http"] for place in cluster.places.values()), strict=False)
must(js.put("ORDERS"))
prometheus.fires("no worker pulls", "NatriumConsumerLate", account="APP", stream_name="ORDERS", consumer_name="worker")


def has_data(expression: str) -> bool:
    now = time.time()
    return bool(prometheus.get("query_range", {"query": expression, "start": now - 60, "end": now, "step": 1})["result"])


dashboard = json.loads((SHIPPED / "grafana-dashboard.json").read_text())
first, everything = {"__rate_interval": "1m"}, {"__rate_interval": "1m"}
for variable in dashboard["templating"]["list"]:
    if variable["type"] == "query":
        selector, label = re.fullmatch(r"label_values\((.+), (\w+)\)", variable["query"]).groups()
        values = prometheus.get(f"label/{label}/values", {"match[]": Template(selector).safe_substitute(first)})
        if not check(f"variable {variable['name']}", bool(values), values):
            done()
        first[variable["name"]], everything[variable["name"]] = values[0], variable.get("allValue", values[0])
for panel in dashboard["panels"]:
    for target in panel.get("targets", []):
        queries = [Template(target["expr"]).safe_substitute(chosen) for chosen in (first, everything)]
        check(f"panel {panel['title']}, query {target['refId']}", all(until(partial(has_data, each), True, PATIENCE) for each in queries))

must(js.api("STREAM.PURGE.ORDERS"))
prometheus.clear("the backlog is purged")
done()
