package io.natrium.mqtt.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.mqtt.account.MqttAccount;
import io.natrium.mqtt.account.MqttAccounts;
import io.natrium.mqtt.stream.StreamException;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.BadMonitorRequest;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.wire.Quoted;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes a session of the requester's account. Only a NATS user without publish restrictions can
 * use a subject below {@code $MQTT}, and such a user could as well delete the streams. No MQTT
 * client can. Thread: any.
 */
final class SessionDeletion {
  static final String SUBJECT = "$MQTT.API.SESSION.DELETE";

  private static final Logger LOG = LoggerFactory.getLogger(SessionDeletion.class);
  private static final int MAX_IN_FLIGHT = 64;
  private static final int BAD_REQUEST = 400;
  private static final int FORBIDDEN = 403;
  private static final int NOT_FOUND = 404;
  private static final int TOO_MANY = 429;
  private static final int UNAVAILABLE = 503;

  private final String account;
  private final MqttAccounts accounts;
  private final ClusterConnections cluster;
  private final Deadlines deadlines;
  private final Executor thread;
  private final Semaphore room = new Semaphore(MAX_IN_FLIGHT);

  SessionDeletion(
      String account,
      MqttAccounts accounts,
      ClusterConnections cluster,
      Deadlines deadlines,
      Executor thread) {
    this.account = account;
    this.accounts = accounts;
    this.cluster = cluster;
    this.deadlines = deadlines;
    this.thread = thread;
  }

  /**
   * Takes a request. A message without a reply subject may be an answer that somebody has aimed
   * here.
   */
  void onRequest(Message request) {
    if (request.replyLength() == 0) {
      return;
    }
    String reply = request.reply();
    try {
      JsonObject sender =
          JsonObject.read(
              Objects.requireNonNullElse(
                  HeaderBlock.value(HeaderBlock.of(request), "Nats-Request-Info"), "{}"));
      if (sender.text("kind").equals("Leafnode")) {
        return; // the server of the requester answers, and may have other sessions and rules
      }
      String clientId =
          SessionAdmin.checkedId(
              JsonObject.read(new String(request.payload(), UTF_8)).text("client_id"));
      if (!sender.text("acc").equals(account)) {
        answer(reply, error(FORBIDDEN, "only a user of its account can delete a session"));
      } else if (room.tryAcquire()) {
        CompletableFuture.completedStage(clientId)
            .thenComposeAsync(id -> delete(id, sender.text("user")), thread)
            .exceptionally(
                failure ->
                    error(
                        UNAVAILABLE,
                        "the session may not be deleted: " + StreamException.reasonOf(failure)))
            .thenAccept(
                result -> {
                  room.release();
                  answer(reply, result);
                });
      } else {
        answer(reply, error(TOO_MANY, "too many deletions are in progress"));
      }
    } catch (JsonException | BadMonitorRequest malformed) {
      answer(reply, error(BAD_REQUEST, "bad request: " + malformed.getMessage()));
    }
  }

  private CompletionStage<Map<String, ?>> delete(String clientId, String user) {
    Lookup lookup = new Lookup(clientId, deadlines);
    // A clean session at another server has no record that would tell of it.
    return lookup
        .connections(cluster, account)
        .thenCompose(
            seen ->
                closeAndErase(clientId)
                    .thenApply(found -> found || seen.stream().anyMatch(SeenConnection::isOpen)))
        .thenApply(
            found -> {
              if (!found) {
                return lookup.errors().isEmpty()
                    ? error(NOT_FOUND, "session not found")
                    : error(UNAVAILABLE, String.join("; ", lookup.errors()));
              }
              LOG.info(
                  "User {} deleted the MQTT session {} of account {}",
                  Quoted.of(user),
                  Quoted.of(clientId),
                  Quoted.of(account));
              return Map.of("success", true);
            });
  }

  private CompletionStage<Boolean> closeAndErase(String clientId) {
    MqttAccount owner = accounts.of(account);
    return Lookup.hasStreams(owner, accounts.watched().contains(owner))
        .thenCompose(
            has ->
                has
                    ? owner.ready().thenCompose(home -> owner.deleteSession(clientId))
                    : CompletableFuture.completedStage(false));
  }

  private static Map<String, ?> error(int code, String description) {
    return Map.of("error", Map.of("code", code, "description", description));
  }

  private void answer(String reply, Map<String, ?> result) {
    try (InternalClient client = accounts.sessions().onBehalf(account, "mqtt")) {
      client.publish(reply, new JsonOut().tree(result).bytes());
    }
  }
}
