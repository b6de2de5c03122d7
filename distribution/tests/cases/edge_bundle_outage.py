"""A bundle with a template's plugin forwards readings after outages, from one configuration and no API request. Natrium only.

The plugin is in STAMP_JAR, or has been built in distribution/authoring/examples/stamp-interceptor, the source of the template."""
# case: gate=release seconds=37 cpu=16

import os
import signal
import subprocess
import sys
import tempfile
from pathlib import Path

from cluster_lib import Worker, port, until
from peer import Server, check, done

EXAMPLE = Path(__file__).resolve().parents[2] / "authoring/examples/stamp-interceptor/target/stamp-interceptor-1.0.0.jar"
LEAF = f"127.0.0.1:{port()}"
DEVICE = f"""server_name: site1
listen: "127.0.0.1:@PORT@"
jetstream {{
  domain: site1, store_dir: "@DIR@/store"
  streams: [{{name: READINGS, subjects: "readings.site1.>", max_bytes: 10MB}}]
}}
leafnodes {{ remotes: [{{url: "nats://{LEAF}"}}] }}
plugins {{ stamp {{ subjects: ["readings.>"] }} }}
"""
HUB = f"""listen: "127.0.0.1:@PORT@"
leafnodes {{ listen: "{LEAF}" }}
jetstream {{
  domain: hub, store_dir: "@DIR@/store"
  streams: [{{name: ALL, sources: [{{name: READINGS, external: {{api: "$JS.site1.API"}}}}], consumers: [{{name: report}}]}}]
}}
"""
bundle, of_device, of_hub = Path(tempfile.mkdtemp()) / "my device", tempfile.mkdtemp(), tempfile.mkdtemp()
natrium = Path(sys.argv[1]).resolve().with_name("natrium")
plugins = f"tcp,leafnode,jetstream,{os.environ.get('STAMP_JAR', EXAMPLE)}"
subprocess.run([str(natrium), "bundle", "--plugins", plugins, "--output", str(bundle)], check=True)


def boot(config: str, folder: str, executable: str = sys.argv[1]) -> Server:
    Path(folder, "log").unlink(missing_ok=True)  # it says that the former server is ready
    return Server(config, exe=executable, folder=folder)


def measure(server: Server, when: str, first: int) -> None:
    sensor = Worker(server, {})
    stored = [sensor.ask("readings.site1.heat", str(number)).get("seq") for number in range(first, first + 50)]
    check("the device stores its readings " + when, stored == list(range(first, first + 50)))


def arrive(client: Worker, count: int) -> None:
    check(f"the hub has {count} readings", (seen := until(lambda: client.state("ALL").get("messages"), count, 90)) == count, seen)


with boot(DEVICE, of_device, f"{bundle}/bin/nats-server") as device:
    measure(device, "before it has ever reached the hub", 1)
    with boot(HUB, of_hub) as hub:
        arrive(Worker(hub, {}), 50)
        hub.stop(signal.SIGKILL)
    measure(device, "during the outage", 51)
    device.stop(signal.SIGKILL)
with boot(DEVICE, of_device, f"{bundle}/bin/nats-server") as device:
    check("a restart finds the stream as declared", "0 created, 1 as declared" in device.log())
    measure(device, "after a crash", 101)
    with boot(HUB, of_hub) as hub:
        arrive(reader := Worker(hub, {}), 150)
        readings = reader.fetch("ALL", "report", 200)
        check("each comes once and in order", [int(each["data"]) for each in readings] == list(range(1, 151)))
        check("each has the plugin's header", sum(b"Received-At: " in each["headers"] for each in readings) == 150)
done()
