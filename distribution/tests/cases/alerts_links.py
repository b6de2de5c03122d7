"""The alerts on gateways, leaf nodes, certificates and archives fire alone, and clear. Needs openssl."""
# case: gate=search seconds=61 cpu=21 needs=idle,prometheus,openssl

import subprocess
import tempfile

from alerts_lib import Prometheus, Single, must, tool
from archive_mock_lib import EVERYTHING, Bucket, fill, section
from cluster_lib import port
from peer import done
from s3_mock_lib import error

keys, bucket, hub_port, gateways = tempfile.mkdtemp(), Bucket(), port(), {"east": port(), "west": port()}


def certify(days: int) -> None:
    subprocess.run([tool("openssl"), "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=localhost", "-days", str(days),
                    "-keyout", f"{keys}/key.pem", "-out", f"{keys}/cert.pem"], check=True, capture_output=True)


def gateway(name: str) -> str:
    remotes = ", ".join(f'{{name: {each}, url: "nats://127.0.0.1:{number}"}}' for each, number in gateways.items())
    return f'gateway {{ name: {name}, listen: "127.0.0.1:{gateways[name]}", gateways: [{remotes}] }}\n'


certify(90)
hub_config = f'leafnodes {{ listen: "127.0.0.1:{hub_port}" }}'
hub, west = Single(hub_config), Single(gateway("west"))
east = Single(gateway("east") + f'tls {{ cert_file: "{keys}/cert.pem", key_file: "{keys}/key.pem" }}')
leaf = Single(f'jetstream {{ store_dir: "@DIR@/store" }}\nleafnodes {{ remotes: [{{url: "nats://127.0.0.1:{hub_port}"}}] }}\n' + section(bucket.archive()))
prometheus = Prometheus([east.http, leaf.http], minute=4)

west.kill()
prometheus.fires("the other cluster is gone", "NatriumGatewayDown", remote_gateway_name="west")
Single(gateway("west"))
prometheus.clear("it is back")

hub.kill()
prometheus.fires("the hub is gone", "NatriumLeafNodeDisconnected", instance=f"127.0.0.1:{leaf.http}")
Single(hub_config)
prometheus.clear("it is back")

certify(13)
east.reload()
prometheus.fires("a certificate has 13 days left", "NatriumCertificateExpiring")
certify(15)
east.reload()
prometheus.clear("the next has 15")

js = leaf.client()
bucket.before = lambda request: error(403, "AccessDenied")
for name in ("A", "B"):
    must(js.stream(name, metadata=EVERYTHING))
    fill(js, name, 300)
prometheus.fires("the bucket refuses two streams", "NatriumArchiveFailing")
bucket.before = lambda request: None
prometheus.clear("it accepts them")
done()
