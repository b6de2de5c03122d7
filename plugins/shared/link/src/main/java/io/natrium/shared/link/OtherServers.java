package io.natrium.shared.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.account.Accounts;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Learns which other servers there are, and how many clients each account has at them, so that
 * limits of accounts hold over all clusters (SYS-05, SYS-15). Every server tells that in the system
 * account whenever it changes. Owned by its executor; public methods may be called by any thread.
 */
public final class OtherServers {

  private static final Logger LOG = LoggerFactory.getLogger(OtherServers.class);

  /** Servers tell their statistics every 10 s, and the connections of accounts every 30 s. */
  private static final Duration SILENCE = Duration.ofSeconds(90);

  private final Accounts accounts;
  private final Executor executor;
  private final String ownId;
  private final InternalClient client;
  private final String inbox;
  private final Map<String, Set<String>> accountsByServer = new HashMap<>();
  private final Map<String, Long> lastHeard = new ConcurrentHashMap<>();

  /** Begins to listen in the system account, which the server has to have. */
  public OtherServers(PluginContext context, ScheduledExecutorService executor) {
    this.accounts = context.accounts();
    this.executor = executor;
    this.ownId = context.server().id();
    this.client = context.sessions().internal(accounts.system(), "cluster");
    this.inbox = "$SYS._INBOX_." + ownId;
    client.subscribe("$SYS.ACCOUNT.*.SERVER.CONNS", null, executor, this::told);
    client.subscribe(inbox, null, executor, this::told);
    client.subscribe("$SYS.SERVER.*.STATSZ", null, executor, event -> alive(sender(event)));
    client.subscribe("$SYS.SERVER.*.SHUTDOWN", null, executor, event -> forget(sender(event)));
    long pause = SILENCE.toSeconds() / 3;
    executor.scheduleWithFixedDelay(this::forgetSilent, pause, pause, TimeUnit.SECONDS);
    context.monitoring().describe("statsz.active_servers", out -> out.value(lastHeard.size() + 1));
  }

  private static String sender(Message event) {
    return event.subject().split("\\.", -1)[2];
  }

  /** Notes a sign of life. A new server may have clients already. */
  public void alive(String server) {
    if (!server.equals(ownId) && lastHeard.put(server, System.nanoTime()) == null) {
      ask();
      run(this::introduce);
    }
  }

  /** Has this server publish its statistics now, by which the new one counts it. */
  private void introduce() {
    client.publish(
        Message.of(
            "$SYS.REQ.SERVER." + ownId + ".STATSZ",
            "$SYS.SERVER." + ownId + ".STATSZ",
            null,
            new byte[0]));
  }

  private void forgetSilent() {
    lastHeard.forEach(
        (server, time) -> {
          if (System.nanoTime() - time > SILENCE.toNanos()) {
            forget(server);
          }
        });
  }

  private void told(Message message) {
    try {
      JsonObject event = JsonObject.read(new String(message.payload(), UTF_8));
      String server = event.object("server").text("id");
      String account = event.text("acc");
      if (!server.isEmpty() && !server.equals(ownId)) {
        alive(server);
        accountsByServer.computeIfAbsent(server, key -> new HashSet<>()).add(account);
        // Of two servers that let in too many at once, one makes room.
        boolean makesRoom = ownId.compareTo(server) > 0;
        int count = (int) event.number("conns");
        accounts.connectedElsewhere(
            account, server, count, (int) event.number("leafnodes"), makesRoom);
      }
    } catch (JsonException wrong) {
      LOG.debug("A server has told its connections in a way that cannot be read", wrong);
    }
  }

  /** Asks all servers for the connections of accounts with a limit. */
  private void ask() {
    run(
        () ->
            accounts.configured().stream()
                .filter(
                    name ->
                        accounts
                            .spec(name)
                            .filter(
                                spec ->
                                    spec.limits().connections() >= 0
                                        || spec.limits().leafNodes() >= 0)
                            .isPresent())
                .forEach(this::ask));
  }

  private void ask(String account) {
    byte[] body = new JsonOut().beginObject().name("acc").value(account).endObject().bytes();
    client.publish(Message.of("$SYS.REQ.ACCOUNT." + account + ".CONNS", inbox, null, body));
  }

  /** Forgets a server that is gone. */
  public void forget(String server) {
    lastHeard.remove(server);
    run(
        () -> {
          Set<String> told = accountsByServer.remove(server);
          if (told != null) {
            told.forEach(account -> accounts.connectedElsewhere(account, server, 0, 0, false));
          }
        });
  }

  /** Links still close after the executor has ended. */
  private void run(Runnable task) {
    try {
      executor.execute(task);
    } catch (RejectedExecutionException stopped) {
      LOG.debug("Other servers are no longer counted: the plugin stops");
    }
  }
}
