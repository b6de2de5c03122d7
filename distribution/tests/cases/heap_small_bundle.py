"""A small bundle may refuse what MQTT devices and its hub send, but must not die of it. Natrium only."""
# case: gate=release seconds=30 cpu=25 part=devices args=devices
# case: gate=release seconds=30 cpu=25 part=retained args=retained
# case: gate=release seconds=45 cpu=35 needs=openssl,reference part=both_ways args="both_ways NATS_REFERENCE"

import contextlib
import os
import ssl
import sys
import tempfile

from cluster_lib import Worker, port, until
from edge_lib import Mqtt, certificates
from heap_lib import outliving, small_bundle
from peer import Server, done, note

SITE = """server_name: site1, listen: "127.0.0.1:@PORT@"
jetstream { domain: site1, store_dir: "@DIR@/store", max_file_store: 2GB }
mqtt { listen: "127.0.0.1:@WS@"
%s }
"""


def devices():
    with outliving(SITE % "", "300 devices each send one report of 60 KB and stay connected", exe=small_bundle("jetstream,mqtt")) as site:
        fleet = [Mqtt(site.ws, f"device-{n}") for n in range(300)]
        note("acknowledged", sum(device.pub("reports/daily", b"x" * 60_000, 1) for device in fleet))


def retained():
    with outliving(SITE % "", "one client retains 200 pictures of 200 KB, and another reads them", exe=small_bundle("jetstream,mqtt")) as site:
        camera = Mqtt(site.ws, "camera")
        note("acknowledged", sum(camera.pub(f"pictures/{n}", os.urandom(200_000), 1, retain=True) for n in range(200)))
        viewer = Mqtt(site.ws, "viewer")
        viewer.sub("pictures/#", 1)
        note("read", len(viewer.take(10, 200)))


def both_ways(reference):
    keys, leaf, count = tempfile.mkdtemp(), port(), 60
    certificates(keys)
    tls = f'tls {{ cert_file: "{keys}/server.crt", key_file: "{keys}/server.key", timeout: 30 }}'
    hub_config = f"""listen: "127.0.0.1:@PORT@", jetstream {{ domain: hub, store_dir: "@DIR@" }}
        leafnodes {{ listen: "127.0.0.1:{leaf}", authorization {{ timeout: 30 }}, {tls} }}"""
    config = SITE % tls + f'leafnodes {{ remotes: [{{ url: "tls://localhost:{leaf}", tls {{ ca_file: "{keys}/ca.crt", timeout: 30 }} }}] }}'
    context = ssl.create_default_context(cafile=keys + "/ca.crt")
    context.verify_flags = ssl.VERIFY_DEFAULT

    def copy(server, name, **origin):
        js = Worker(server, None)
        js.stream(name, **origin)
        note(f"messages in {name}", until(lambda: js.state(name).get("messages"), count, 35))

    what = "pictures of 1 MB go to the hub over TLS, and as many come back"
    with Server(hub_config, exe=reference) as hub, outliving(config, what, exe=small_bundle("jetstream,mqtt,leafnode")) as site:
        Worker(site, None).stream("UP", subjects=["pictures"])
        with contextlib.suppress(EOFError, OSError):  # a refusal
            camera = Mqtt(site.ws, "camera", clean=False, wrap=lambda sock: context.wrap_socket(sock, server_hostname="localhost"))
            note("acknowledged", sum(camera.pub("pictures", os.urandom(1_000_000), 1) for _ in range(count)))
            copy(hub, "ALL", sources=[{"name": "UP", "external": {"api": "$JS.site1.API"}}])
            copy(site, "DOWN", mirror={"name": "ALL", "external": {"api": "$JS.hub.API"}})


{"devices": devices, "retained": retained, "both_ways": both_ways}[sys.argv[2]](*sys.argv[3:])
done()
