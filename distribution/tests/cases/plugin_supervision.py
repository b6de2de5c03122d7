"""A paused process fails no plugin, a failed plugin restarts, and a server without a transport exits."""
# case: gate=release seconds=10 cpu=8 needs=javac

import re
import signal
import socket
import tempfile
import time

from peer import Client, Server, check, done, free_port
from plugin_lib import CONFIG, SABOTEUR, USER, build, fail, page

SLOW = """import io.natrium.spi.plugin.*;
public class Slow implements ServerPlugin {
  public void declare(Declaration declaration) { declaration.startWithin(java.time.Duration.ofSeconds(2)); }
  public void start(PluginContext context) {
    System.err.println("slow starts");
    rest(10);
    context.sessions().internal("A", "slow").subscribe("rest.*", null, order -> rest(Integer.parseInt(order.subject().substring(5))));
  }
  final java.util.concurrent.CompletableFuture<Void> drained = new java.util.concurrent.CompletableFuture<>();
  public java.util.concurrent.CompletionStage<Void> drain(DrainReason reason, java.time.Duration grace) { return grace.isZero() ? drained : null; }
  public void stop() { drained.completeExceptionally(new IllegalStateException("stopped")); }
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
    check("a drain that its stop cuts short is no further failure", "drain failed" not in server.log())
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

ports = {plugin: free_port() for plugin in ("mqtt", "websocket", "leafnode", "cluster", "gateway")}
LISTENERS = """server_name: one
mqtt {{ listen: "127.0.0.1:{mqtt}" }}, websocket {{ listen: "127.0.0.1:{websocket}", no_tls: true }}
leafnodes {{ listen: "127.0.0.1:{leafnode}" }}, gateway {{ name: C, listen: "127.0.0.1:{gateway}" }}
cluster {{ name: C, listen: "127.0.0.1:{cluster}", routes: ["nats://127.0.0.1:{cluster}"] }}
"""
with Server(CONFIG + LISTENERS.format(**ports), args=["--plugins_dir", plugins], ready=False) as server:
    assert server.wait_for("Server is ready", 60), server.log()
    for plugin, port in {**ports, "monitoring": server.ws, "tcp": ports["leafnode"]}.items():
        admin = fail(server, plugin)
        check(f"{plugin} gets its port again", server.wait_for(f"Plugin {plugin} restarted", 30))
        with socket.create_connection(("127.0.0.1", port), 30) as peer:
            if plugin in ("leafnode", "cluster", "gateway", "tcp"):
                check("and greets", peer.recv(4) == b"INFO")
    trouble = re.findall(r"(?:.*\n){0,2}.*(?:\(2 of 5\)|Exception).*(?:\n\s+at .*){0,12}", server.log())
    check("each needs one restart", not trouble, "\n".join(trouble))
done()
