package io.natrium.mqtt.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.auth.Grant;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.monitor.Monitoring;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerIdentity;
import io.natrium.spi.session.CloseReason;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Finds the open and the recently closed connections of a client identifier, which are all that a
 * clean session leaves. Servers ask each other in the system account, where no tenant can listen or
 * answer. Thread: any but a loop.
 */
final class ClusterConnections {
  private static final String SUBJECT = "$SYS.MQTT.CONNECTIONS.";
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final long MAX_CONNECTIONS = 64;
  private static final int MAX_IN_FLIGHT = 256;

  /** Characters of all filters in an answer, which has to fit into a message. */
  private static final int MAX_FILTER_TEXT = 64 << 10;

  private static final List<String> SHOWN =
      List.of(
          "cid", "ip", "port", "start", "last_activity", "pending_bytes", "in_msgs", "out_msgs");

  private final Monitoring documents;
  private final ServerIdentity server;
  private final Executor thread;
  private final Optional<InternalClient> system;
  private final Map<String, Integer> inFlight = new ConcurrentHashMap<>();

  ClusterConnections(PluginContext context) {
    documents = context.monitoring();
    server = context.server();
    thread = context.executors().serial("lookups");
    system =
        Optional.of(context.accounts().system())
            .filter(name -> !name.isEmpty())
            .map(name -> context.sessions().internal(name, "mqtt"));
    system.ifPresent(
        client ->
            client.subscribe(
                SUBJECT + server.id(),
                null,
                thread,
                request -> {
                  if (request.replyLength() > 0) {
                    client.publish(request.reply(), describe(request.payload()));
                  }
                }));
  }

  /**
   * Asks this server, and those at its routes that answer such requests.
   *
   * @param account empty for all
   * @return the answers by the name of their server
   */
  Map<String, CompletionStage<List<SeenConnection>>> find(String account, String clientId) {
    byte[] query = new JsonOut().tree(Map.of("acc", account, "mqtt_client", clientId)).bytes();
    Map<String, CompletionStage<List<SeenConnection>>> answers = new HashMap<>();
    answers.put(
        server.name(),
        ask(server.id(), () -> CompletableFuture.supplyAsync(() -> describe(query), thread)));
    for (JsonObject route : read("ROUTEZ", MonitorRequest.EMPTY).objects("routes")) {
      String id = route.text("remote_id");
      String name = route.text("remote_name");
      if (system.isPresent()
          && system.get().hasLiteralInterest(SUBJECT + id)
          && !answers.containsKey(name)) {
        InternalClient client = system.get();
        answers.put(
            name,
            ask(
                id,
                () -> client.request(SUBJECT + id, query, TIMEOUT).thenApply(Message::payload)));
      }
    }
    return answers;
  }

  /** Callers do not wait for a slow server, so their requests could pile up there. */
  private CompletionStage<List<SeenConnection>> ask(
      String serverId, Supplier<CompletionStage<byte[]>> request) {
    CompletionStage<byte[]> answer =
        inFlight.merge(serverId, 1, Integer::sum) <= MAX_IN_FLIGHT
            ? request.get()
            : CompletableFuture.failedStage(
                new RejectedExecutionException("too many lookups are in progress"));
    return answer
        .whenComplete(
            (bytes, failure) ->
                inFlight.computeIfPresent(serverId, (id, count) -> count == 1 ? null : count - 1))
        .thenApply(ClusterConnections::parse);
  }

  private static List<SeenConnection> parse(byte[] answer) {
    return JsonObject.read(new String(answer, UTF_8)).objects("connections").stream()
        .map(SeenConnection::new)
        .toList();
  }

  private JsonObject read(String name, MonitorRequest request) {
    JsonOut out = new JsonOut();
    documents.byName(name).ifPresent(document -> document.answer(request, out));
    return JsonObject.read(out.isEmpty() ? "{}" : out.text());
  }

  private byte[] describe(byte[] query) {
    MonitorRequest request =
        new MonitorRequest(JsonObject.read(new String(query, UTF_8)).members())
            .with("auth", true)
            .with("limit", MAX_CONNECTIONS);
    List<JsonObject> open =
        read("CONNZ", request.with("subscriptions_detail", true)).objects("connections");
    JsonOut out = new JsonOut().beginObject().name("connections").beginArray();
    open.forEach(each -> write(each, MAX_FILTER_TEXT / open.size(), out));
    for (JsonObject closed :
        read("CONNZ", request.with("state", 1L).with("sort", "stop")).objects("connections")) {
      if (!closed
          .text("reason")
          .equals(CloseReason.AUTHENTICATION_VIOLATION.text())) { // anybody can try an identifier
        write(closed, 0, out);
      }
    }
    return out.endArray().endObject().bytes();
  }

  private void write(JsonObject connection, int filterText, JsonOut out) {
    out.beginObject().name("account").value(connection.text("account", Grant.GLOBAL_ACCOUNT));
    out.optional("user", connection.text("authorized_user"));
    out.optional("stop", connection.text("stop")).optional("reason", connection.text("reason"));
    out.name("details")
        .beginObject()
        .name("server")
        .value(server.name())
        .name("server_id")
        .value(server.id());
    SHOWN.forEach(field -> out.name(field).tree(connection.members().get(field)));
    List<String> filters = filters(connection.objects("subscriptions_list_detail"));
    out.endObject().name("num_filters").value(filters.size()).name("filters").beginArray();
    int left = filterText;
    for (String filter : filters) {
      left -= filter.length();
      if (left >= 0) {
        out.value(filter);
      }
    }
    out.endArray().endObject();
  }

  /** The filter {@code a/#} has a second subscription, for {@code a}. */
  private static List<String> filters(List<JsonObject> subscriptions) {
    Map<String, Integer> counts = new TreeMap<>();
    subscriptions.forEach(each -> counts.merge(filter(each), 1, Integer::sum));
    return counts.entrySet().stream()
        .filter(each -> each.getValue() > 1 || !counts.containsKey(each.getKey() + "/#"))
        .map(Map.Entry::getKey)
        .toList();
  }

  private static String filter(JsonObject subscription) {
    String group = subscription.text("qgroup");
    return Arrays.stream(FoundSession.topicOf(subscription.text("subject")).split("/", -1))
        .map(
            level ->
                switch (level) {
                  case "*" -> "+";
                  case ">" -> "#";
                  default -> level;
                })
        .collect(Collectors.joining("/", group.isEmpty() ? "" : "$share/" + group + '/', ""));
  }
}
