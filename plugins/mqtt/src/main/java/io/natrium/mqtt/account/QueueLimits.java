package io.natrium.mqtt.account;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.mqtt.options.MqttOptions;
import io.natrium.mqtt.stream.MqttStreams;
import io.natrium.mqtt.stream.StreamApi;
import io.natrium.mqtt.stream.StreamException;
import io.natrium.mqtt.time.Monotonic;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.wire.Quoted;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells JetStream the limits of an account's queues, and counts and logs the drops that it reports.
 * Owned by the plugin's thread.
 */
final class QueueLimits {
  private static final Logger LOG = LoggerFactory.getLogger(QueueLimits.class);
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long LOG_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** A number of messages, and the consumer that has lost the last of them. */
  private static final Pattern REPORT = Pattern.compile("([0-9]{1,15}) ([\\w$-]{1,255})");

  private final String account;
  private final StreamApi api;
  private final Supplier<MqttOptions> options;
  private final Executor thread;
  private final boolean isQuiet;
  private final LongAdder dropped = new LongAdder();

  /** What this server has last told JetStream, null if it has to tell it again. */
  private MqttOptions.Queues applied;

  private long retriesAt = Monotonic.nanos();
  private long warnsAt = retriesAt;
  private long logsAt = retriesAt;
  private long unlogged;
  private String latest = "";

  QueueLimits(
      String account,
      InternalClient client,
      StreamApi api,
      Supplier<MqttOptions> options,
      Executor thread,
      boolean isQuiet) {
    this.isQuiet = isQuiet;
    this.account = account;
    this.api = api;
    this.options = options;
    this.thread = thread;
    client.subscribe("$MQTT.sub.dropped", "mqtt", thread, this::onReport);
  }

  /** Thread: any. */
  long dropped() {
    return dropped.sum();
  }

  /** Puts the limits of this server in force. Never fails, but tries again later. */
  CompletionStage<?> apply() {
    applied = options.get().queues();
    return write(true);
  }

  /**
   * Restores limits that an update has removed. Those of another server stay, or two servers with
   * different configurations would never stop updating.
   */
  void onStreamChanged() {
    if (applied != null && (applied.maxMessages() > 0 || !applied.maxAge().isZero())) {
      write(false);
    }
  }

  private CompletionStage<?> write(boolean replaces) {
    return MqttStreams.limitQueues(api, applied.maxMessages(), applied.maxAge(), replaces)
        .exceptionallyAsync(this::onFailure, thread);
  }

  private Void onFailure(Throwable failure) {
    if (!StreamException.lacksStream(failure)) {
      applied = null;
      retriesAt = Monotonic.nanos() + RETRY_NANOS;
      if (!isQuiet && retriesAt - warnsAt >= 0 && !StreamException.isCancelled(failure)) {
        warnsAt = retriesAt + LOG_NANOS;
        LOG.warn(
            "Unable to update the MQTT queue limits of account {}, will try again: {}",
            Quoted.of(account),
            StreamException.reasonOf(failure));
      }
    }
    return null;
  }

  private void onReport(Message message) {
    Matcher report = REPORT.matcher(new String(message.payload(), UTF_8));
    if (report.matches()) {
      long count = Long.parseLong(report.group(1));
      dropped.add(count);
      unlogged += count;
      latest = report.group(2);
    }
  }

  /** Does what is due, once the streams are open. */
  void onTime() {
    long now = Monotonic.nanos();
    if (!options.get().queues().equals(applied) && now - retriesAt >= 0) {
      apply();
    }
    if (unlogged > 0 && now - logsAt >= 0) {
      long count = unlogged;
      unlogged = 0;
      logsAt = now + LOG_NANOS;
      describe(latest)
          .thenAccept(
              queue ->
                  LOG.warn(
                      "Dropped {} MQTT messages in account {} that had expired or were over a"
                          + " queue limit, the last for {}",
                      count,
                      Quoted.of(account),
                      queue));
    }
  }

  /** The name of a session's consumer begins with the hash of its client identifier. */
  private CompletionStage<String> describe(String consumer) {
    String unknown = "consumer " + consumer;
    int end = consumer.indexOf('_');
    if (end <= 0) {
      return CompletableFuture.completedStage(unknown);
    }
    String subject = api.prefixOf(MqttStreams.SESSIONS) + consumer.substring(0, end);
    return api.last(MqttStreams.SESSIONS, subject)
        .thenApply(
            found ->
                found
                    .map(it -> JsonObject.read(new String(it.message().payload(), UTF_8)))
                    .map(session -> "client " + Quoted.of(session.text("id")))
                    .orElse(unknown))
        .exceptionally(unreadable -> unknown);
  }
}
