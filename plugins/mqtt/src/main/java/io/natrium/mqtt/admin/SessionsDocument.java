package io.natrium.mqtt.admin;

import io.natrium.mqtt.account.MqttAccount;
import io.natrium.mqtt.account.MqttAccounts;
import io.natrium.mqtt.admin.FoundSession.Stored;
import io.natrium.mqtt.time.Monotonic;
import io.natrium.mqtt.time.WallClock;
import io.natrium.spi.account.Accounts;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.BadMonitorRequest;
import io.natrium.spi.monitor.MonitorEndpoint;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.plugin.PluginContext;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The sessions of one client identifier ({@code MQTTZ}). Thread: any that may wait for a second.
 */
final class SessionsDocument implements MonitorEndpoint {
  private static final int MAX_ACCOUNTS = 1024;

  /** For so long after its start, a server may not have noticed which accounts have sessions. */
  private static final long DISCOVERY_MILLIS = 30_000;

  private static final int MAX_UNDISCOVERED = 64;

  private final String serverId;
  private final Accounts known;
  private final MqttAccounts accounts;
  private final ClusterConnections cluster;
  private final Deadlines deadlines;
  private final long startedAt = Monotonic.millis();

  SessionsDocument(
      PluginContext context,
      MqttAccounts accounts,
      ClusterConnections cluster,
      Deadlines deadlines) {
    serverId = context.server().id();
    known = context.accounts();
    this.accounts = accounts;
    this.cluster = cluster;
    this.deadlines = deadlines;
  }

  @Override
  public String name() {
    return "MQTTZ";
  }

  @Override
  public void answer(MonitorRequest request, JsonOut out) {
    String clientId = SessionAdmin.checkedId(request.text("client_id"));
    String account =
        request.text("account").isEmpty() ? request.text("acc") : request.text("account");
    Lookup lookup = new Lookup(clientId, deadlines);
    List<FoundSession> sessions = find(lookup, account);
    out.beginObject().name("server_id").value(serverId);
    out.name("now").value(Instant.ofEpochMilli(WallClock.millis()).toString());
    out.name("sessions").beginArray();
    for (FoundSession each : sessions) {
      out.beginObject().name("client_id").value(clientId).name("account").value(each.account());
      each.write(out);
      out.endObject();
    }
    out.endArray().optional("errors", lookup.errors()).endObject();
  }

  private List<FoundSession> find(Lookup lookup, String account) {
    Set<String> watched =
        accounts.watched().stream().map(MqttAccount::name).collect(Collectors.toSet());
    Map<String, CompletableFuture<Stored>> records = new TreeMap<>();
    Consumer<String> read =
        name -> {
          if (!records.containsKey(name)
              && !name.equals(known.system())
              && known.spec(name).isPresent()) {
            records.put(name, lookup.stored(accounts.of(name), watched.contains(name)));
          }
        };
    (account.isEmpty() ? candidates(watched) : Set.of(account)).forEach(read);
    Map<String, List<SeenConnection>> connections =
        await(lookup.connections(cluster, account)).stream()
            .collect(Collectors.groupingBy(SeenConnection::account));
    connections.keySet().forEach(read);
    // In operator mode, a server loads an account only when it needs it.
    connections
        .keySet()
        .forEach(
            name -> records.putIfAbsent(name, CompletableFuture.completedFuture(Stored.UNKNOWN)));
    return records.entrySet().stream()
        .map(
            each ->
                new FoundSession(
                    each.getKey(),
                    await(each.getValue()),
                    connections.getOrDefault(each.getKey(), List.of())))
        .filter(FoundSession::isShown)
        .toList();
  }

  private Set<String> candidates(Set<String> watched) {
    if (watched.size() > MAX_ACCOUNTS) {
      throw new BadMonitorRequest(
          "more than " + MAX_ACCOUNTS + " accounts use MQTT: name one in \"account\"");
    }
    boolean mayMissSome = watched.isEmpty() || Monotonic.millis() - startedAt < DISCOVERY_MILLIS;
    return mayMissSome && accounts.names().size() <= MAX_UNDISCOVERED ? accounts.names() : watched;
  }

  /** The timer of the deadlines ends with the plugin. */
  private static <T> T await(CompletableFuture<T> bounded) {
    try {
      return bounded.get(2 * Deadlines.WAIT_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      throw new BadMonitorRequest("the server is stopping");
    } catch (ExecutionException | TimeoutException failure) {
      throw new BadMonitorRequest("the lookup has failed: " + failure);
    }
  }
}
