package io.natrium.mqtt.account;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.mqtt.options.MqttOptions;
import io.natrium.mqtt.session.SessionRecord;
import io.natrium.mqtt.session.StoredSession;
import io.natrium.mqtt.stream.MqttStreams;
import io.natrium.mqtt.stream.StreamException;
import io.natrium.mqtt.stream.StreamFeed;
import io.natrium.mqtt.time.Monotonic;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.AccountHash;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the connections that a crash of this server has left in the stream of sessions: publishes
 * their wills, and lets their sessions expire. Owned by the plugin's thread.
 */
final class OrphanedSessions {
  private static final Logger LOG = LoggerFactory.getLogger(OrphanedSessions.class);
  private static final int AT_A_TIME = 64;
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final MqttAccount account;
  private final Supplier<MqttOptions> options;
  private final Executor thread;
  private final ArrayDeque<Orphan> found = new ArrayDeque<>(0);
  private StreamFeed feed;
  private boolean running;
  private boolean failed;
  private long failedAt;

  /** Occupies the identifier, so that a client that comes back waits until its will is out. */
  private record Orphan(String clientId, String user, CompletableFuture<Void> gone)
      implements Occupant {
    @Override
    public boolean isConnected() {
      return false;
    }

    @Override
    public ConnectOrder.Ticket ticket() {
      return ConnectOrder.Ticket.NONE;
    }

    @Override
    public CompletionStage<Void> evict(int reason) {
      return gone;
    }
  }

  OrphanedSessions(MqttAccount account, Supplier<MqttOptions> options, Executor thread) {
    this.account = account;
    this.options = options;
    this.thread = thread;
  }

  /** Reads all sessions and ends the orphans. Clients connect meanwhile. */
  void search() {
    if (running) {
      return;
    }
    running = true;
    failed = false;
    feed =
        new StreamFeed(
            account.client(),
            MqttStreams.SESSIONS,
            account.api().prefixOf(MqttStreams.SESSIONS),
            (record, place) -> note(record));
    feed.open(account.api(), thread)
        .whenCompleteAsync(
            (read, failure) -> {
              feed.close();
              feed = null;
              endNext(failure);
            },
            thread);
  }

  private void note(Message record) {
    try {
      JsonObject fields = JsonObject.read(new String(record.payload(), UTF_8));
      if (account.identifiers().isOwn(fields.text("server"))) {
        found.add(new Orphan(fields.text("id"), fields.text("user"), new CompletableFuture<>()));
      }
    } catch (JsonException unreadable) {
      LOG.warn(
          "The MQTT session on \"{}\" is damaged: {}", record.subject(), unreadable.getMessage());
    }
  }

  private void endNext(Throwable failure) {
    if (failure != null && !failed && !StreamException.isCancelled(failure)) {
      LOG.warn(
          "Unable to look for MQTT clients from before a crash, will try again: {}",
          StreamException.causeOf(failure).getMessage());
      failed = true;
      failedAt = Monotonic.nanos();
    }
    List<CompletableFuture<?>> ends = new ArrayList<>();
    while (ends.size() < AT_A_TIME && !found.isEmpty()) {
      Orphan next = found.remove();
      if (account.identifiers().occupyIfFree(next.clientId(), next)) {
        ends.add(end(next).toCompletableFuture());
      }
    }
    running = !ends.isEmpty();
    if (running) {
      CompletableFuture.allOf(ends.toArray(CompletableFuture<?>[]::new))
          .whenCompleteAsync((ended, problem) -> endNext(problem), thread);
    }
  }

  /** Reads the record again, since its client may have been back. */
  private CompletionStage<?> end(Orphan orphan) {
    MqttOptions.Sessions now = options.get().sessions();
    SessionRecord record = new SessionRecord(account.api(), AccountHash.of(orphan.clientId()));
    return record
        .load(orphan.user(), now)
        .thenCompose(session -> end(record, session))
        .whenComplete(
            (ended, failure) -> {
              account.identifiers().leave(orphan.clientId(), orphan);
              orphan.gone().complete(null);
            });
  }

  private CompletionStage<?> end(SessionRecord record, Optional<StoredSession> stored) {
    if (stored.isEmpty() || !account.identifiers().isOwn(stored.get().server())) {
      return CompletableFuture.completedStage(null);
    }
    StoredSession left = stored.get().at("", stored.get().expiry());
    CompletionStage<?> published = account.wills().publishOf(stored.get());
    return left.expiry() == 0
        ? published.thenCompose(done -> record.delete(left))
        : published.thenCompose(done -> record.save(left));
  }

  /** Gives up a broken feed, and repeats a search that has failed. */
  void onTime() {
    if (feed != null && feed.isBroken()) {
      feed.close();
    } else if (failed && Monotonic.nanos() - failedAt > RETRY_NANOS) {
      search();
    }
  }
}
