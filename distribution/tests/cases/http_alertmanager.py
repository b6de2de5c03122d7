"""Alertmanager's notifications are stored once each, beside a subscriber that answers everything."""
# case: gate=release seconds=10 cpu=8 needs=root,unshare,prometheus-alertmanager

import atexit
import base64
import json
import re
import time
from http.client import HTTPConnection

from cluster_lib import Worker, port
from http_lib import API, JETSTREAM
from peer import Server, check, done
from rig import ServerProcess, http_text

ALERTS = [f"alert{number:02}" for number in range(20)]
REPLIES = ("", "ok", "{}", '{"error":{"code":500,"description":"no handler"}}')
# Debian's build reads its templates from /usr/share, also when the package is only unpacked.
UNPACKED = ["unshare", "--mount", "sh", "-c", 'mount --bind "$(dirname "$(realpath "$(command -v "$0")")")/../share" /usr/share && exec "$0" "$@"']
ROUTES = """route: {receiver: nats, group_by: [alertname], group_wait: 0s}
receivers: [{name: nats, webhook_configs: [{url: "http://127.0.0.1:@WS@/v1/streams/ALERTS/alerts.all"}]}]
"""


def counted(name: str) -> int:
    return sum(map(int, re.findall(rf'^alertmanager_{name}_total{{integration="webhook".*}} (\d+)', http_text(web, "/metrics"), re.MULTILINE)))


with Server(JETSTREAM + API) as server:
    client, web, sender = Worker(server, {}), port(), ServerProcess(server.dir + "/alertmanager.log")
    heard = client.listen("alerts.>")
    client.stream("ALERTS", subjects=["alerts.>"])
    atexit.register(sender.kill)
    sender.launch([*UNPACKED, "prometheus-alertmanager", "--config.file=" + server.write("routes.yml", ROUTES), f"--storage.path={server.dir}/alerts",
                   f"--web.listen-address=127.0.0.1:{web}", "--cluster.listen-address="])
    sender.await_start(sign="Listening on")
    answered, end = 0, time.monotonic() + 90
    for count, name in enumerate(ALERTS, 1):
        connection = HTTPConnection("127.0.0.1", web, timeout=60)
        connection.request("POST", "/api/v2/alerts", json.dumps([{"labels": {"alertname": name}}]), {"Content-Type": "application/json"})
        while (answered < count or counted("notification_requests") < count) and time.monotonic() < end:
            for message in client.take(heard, 1, 0.05):
                client.pub(message["reply"], REPLIES[answered % len(REPLIES)])
                answered += 1
        assert connection.getresponse().status == 200
    check("the subscriber has answered each", answered == len(ALERTS), answered)
    check("no request has failed", counted("notification_requests_failed") == 0)
    stored = [client.api("STREAM.MSG.GET.ALERTS", {"seq": 1 + each})["message"]["data"] for each in range(client.state("ALERTS")["last_seq"])]
    check("each is stored once", sorted(json.loads(base64.b64decode(each))["groupLabels"]["alertname"] for each in stored) == ALERTS, len(stored))
done()
