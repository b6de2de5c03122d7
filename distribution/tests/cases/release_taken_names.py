"""A plugin keeps the monitoring names that a later release uses too. Needs javac."""
# case: gate=release seconds=10 cpu=8 needs=javac

import json
import shutil
import subprocess
import sys
import tempfile
import zipfile
from pathlib import Path

import peer
from rig import http_text

SOURCE = """
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.*;
import io.natrium.spi.plugin.*;
import java.util.*;

public final class Own implements ServerPlugin {
  record Page(String name) implements MonitorEndpoint {
    public void answer(MonitorRequest request, JsonOut out) { out.beginObject().name("own").value(true).endObject(); }
  }

  public void start(PluginContext context) {
    List.of("STREAMZ", "HISTORYZ", "CONNSEARCHZ").forEach(name -> context.monitoring().register(new Page(name)));
    context.monitoring().describe("archive", out -> out.value("own"));
    context.monitoring().health("archive", request -> Optional.empty());
  }
}
"""
SPI = Path(__file__).resolve().parents[3] / "spi/src/baseline/natrium-spi-0.7.0.jar"

folder = Path(tempfile.mkdtemp())
shutil.copytree(Path(sys.argv[1]).resolve().parent.parent / "plugins", folder / "plugins")
(folder / "Own.java").write_text(SOURCE)
subprocess.run(["javac", "--release", "25", "-cp", SPI, "Own.java"], cwd=folder, check=True)
with zipfile.ZipFile(folder / "plugins/own.jar", "w") as jar:
    jar.writestr("META-INF/MANIFEST.MF", "Plugin-Id: own\nPlugin-Version: 1.0.0\nPlugin-Requires: >=1.1.0 & <2.0.0\nPlugin-Class: Own\n")
    for compiled in folder.glob("*.class"):
        jar.write(compiled, compiled.name)

http = peer.free_port()
config = f'listen: "127.0.0.1:@PORT@"\nhttp: "127.0.0.1:{http}"\njetstream {{ store_dir: "@DIR@/store" }}\n'
with peer.Server(config, env={"NATRIUM_CACHE": "off", "NATRIUM_JAVA_OPTS": f"-Dnatrium.plugins={folder}/plugins"}, ready=False) as server:
    server.await_start()
    for page in ("streamz", "historyz", "connsearchz"):
        peer.check(f"/{page} is the plugin's", json.loads(http_text(http, "/" + page)) == {"own": True})
    peer.check("so is its field of /varz", json.loads(http_text(http, "/varz"))["archive"] == "own")
    peer.check("the log warns", "register the monitoring endpoint STREAMZ" in server.log())
peer.done()
