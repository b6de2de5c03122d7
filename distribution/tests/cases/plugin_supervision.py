"""A paused process fails no plugin, a failed plugin restarts, and a server without a transport exits."""

import signal
import tempfile
import time

from peer import Client, Server, check, done
from plugin_lib import CONFIG, SABOTEUR, USER, build, fail, page

SLOW = """import io.natrium.spi.plugin.*;
public class Slow implements ServerPlugin {
  public void declare(Declaration declaration) { declaration.startWithin(java.time.Duration.ofSeconds(2)); }
  public void start(PluginContext context) {
    System.err.println("slow starts");
    rest(10);
    context.sessions().internal("A", "slow").subscribe("rest.*", null, order -> rest(Integer.parseInt(order.subject().substring(5))));
  }
  static void rest(int tenths) {
    for (int i = 0; i < tenths; i++) java.util.concurrent.locks.LockSupport.parkNanos(100_000_000);
  }
}"""


def pause(server):
    server.process.send_signal(signal.SIGSTOP)
    time.sleep(2.5)
    server.process.send_signal(signal.SIGCONT)


plugins = tempfile.mkdtemp()
build(plugins, "Saboteur", SABOTEUR)
build(plugins, "Slow", SLOW)
with Server(CONFIG + "plugin_restarts: 1", args=["--plugins_dir", plugins], ready=False) as server:
    assert server.wait_for("slow starts", 60), server.log()
    pause(server)
    check("a pause does not count against a start", server.wait_for("Server is ready", 60))
    client = Client(server.port, USER, timeout=30)
    client.send("PUB rest.6 0\r\n\r\n" * 4)
    assert server.wait_for("Plugin slow holds thread", 30)
    pause(server)
    client.flush()
    check("nor against slow calls", "Plugin slow failed" not in server.log())

    client.send("PUB rest.30 0\r\n\r\n")
    check("a plugin that blocks fails and restarts", server.wait_for("Plugin slow restarted", 30))
    check("the server is healthy again", page(server, "/healthz")[0] == 200)
    admin = fail(server, "slow")
    check("its restarts are bounded", server.wait_for("Plugin slow stays down", 30))
    status, text = page(server, "/healthz")
    check("health names it", status == 503 and "slow failed" in text, text)
    check("the server is live", all(page(server, path)[0] == 200 for path in ("/livez", "/healthz?js-enabled-only=true")))

    admin = fail(server, "tcp")
    check("tcp restarts with its dependents", server.wait_for("Plugin tcp restarted", 30) and page(server, "/varz")[0] == 200)
    admin = fail(server, "tcp")
    check("without a transport the server exits", server.process.wait(60) == 1 and "no transport is left" in server.log())
done()
