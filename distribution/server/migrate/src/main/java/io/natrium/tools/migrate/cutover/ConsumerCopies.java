package io.natrium.tools.migrate.cutover;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.json.JsonObject;
import io.natrium.tools.migrate.api.ConsumerInfo;
import io.natrium.tools.migrate.api.JetStream;
import io.natrium.tools.migrate.api.Json;
import io.natrium.tools.migrate.api.Retry;
import io.natrium.tools.migrate.api.StoredMessage;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.api.Workers;
import io.natrium.tools.migrate.client.RejectedException;
import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.copy.Report;
import io.natrium.tools.migrate.copy.StreamCopy;
import io.natrium.tools.migrate.finding.Finding;
import io.natrium.tools.migrate.state.Configs;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Gives a copy the durable consumers of its origin, with their positions. Thread: any. */
public record ConsumerCopies(Migration migration) {
  private static final int MAX_PER_REQUEST = 256;

  /** A consumer and a message may have their times from different servers. */
  private static final Duration CLOCK_SKEW = Duration.ofSeconds(1);

  /** What a switch would do to the consumers of a stream. It changes nothing. */
  public List<Finding> predict(StreamInfo origin, List<ConsumerInfo> consumers) {
    List<String> ephemeral =
        consumers.stream()
            .filter(each -> !each.isDurable() && !each.isInternal())
            .map(ConsumerInfo::name)
            .toList();
    return ephemeral.isEmpty()
        ? List.of()
        : List.of(
            Finding.Kind.NOTE.of(
                origin.name(),
                Report.count(ephemeral.size(), "ephemeral consumer")
                    + " will not be carried over: "
                    + String.join(", ", ephemeral.stream().limit(5).toList()),
                ""));
  }

  /**
   * Lets the workers of paused consumers finish their messages, while the streams still take
   * publishes.
   *
   * @param deadline a {@code System.nanoTime()}
   */
  void awaitWorkers(StreamCopy copy, long deadline) {
    long before = Long.MAX_VALUE;
    while (System.nanoTime() - deadline < 0) {
      long inFlight =
          migration.origin().consumers(copy.origin()).stream()
              .filter(ConsumerInfo::isDurable)
              .mapToLong(each -> each.json().number("num_ack_pending"))
              .sum();
      if (inFlight == 0 || inFlight >= before) {
        return;
      }
      before = inFlight;
      Retry.sleep(Duration.ofMillis(200));
    }
  }

  /** Replaces the consumers of the copy. */
  void store(StreamCopy copy, List<ConsumerInfo> consumers) {
    JetStream target = migration.target();
    List<ConsumerInfo> durables = consumers.stream().filter(ConsumerInfo::isDurable).toList();
    // Those of an earlier attempt go first, since their filters may overlap the new ones.
    Workers.each(
        target.consumerNames(copy.name()),
        name ->
            target.request(
                "CONSUMER.DELETE." + copy.name() + '.' + name,
                Map.of(),
                RejectedException.CONSUMER_NOT_FOUND));
    for (List<Map<String, Object>> part :
        requests(durables.stream().map(each -> entry(copy, each)).toList())) {
      target.request(
          "STANDBY.CONSUMERS." + copy.name(),
          Map.of("origin", copy.record().created(), "consumers", part));
    }
  }

  /** Splits consumers into parts that fit into a request each. */
  public List<List<Map<String, Object>>> requests(List<Map<String, Object>> entries) {
    long maxBytes = migration.target().serverInfo().number("max_payload") / 2;
    List<List<Map<String, Object>>> parts = new ArrayList<>();
    long bytes = 0;
    for (Map<String, Object> entry : entries) {
      int size = Json.text(entry).getBytes(UTF_8).length;
      if (parts.isEmpty()
          || bytes + size > maxBytes
          || parts.get(parts.size() - 1).size() == MAX_PER_REQUEST) {
        parts.add(new ArrayList<>());
        bytes = 0;
      }
      parts.get(parts.size() - 1).add(entry);
      bytes += size;
    }
    return parts;
  }

  private Map<String, Object> entry(StreamCopy copy, ConsumerInfo consumer) {
    JsonObject delivered = consumer.json().object("delivered");
    JsonObject floor = consumer.json().object("ack_floor");
    long sequence =
        (delivered.number("consumer_seq") == 0 ? delivered : floor).number("stream_seq");
    if (sequence == 0 && delivered.number("stream_seq") > 0) {
      sequence = Math.min(delivered.number("stream_seq") - 1, start(copy.name(), consumer) - 1);
    }
    return Map.of(
        "config",
        Configs.unfenced(consumer, copy.record()).members(),
        "consumer_seq",
        floor.number("consumer_seq"),
        "stream_seq",
        sequence);
  }

  /** Until its first acknowledgement, a consumer may show an ack floor of 0 wherever it began. */
  private long start(String stream, ConsumerInfo consumer) {
    JsonObject config = consumer.config();
    String since =
        config.text("deliver_policy").equals("new")
            ? Instant.parse(consumer.json().text("created")).minus(CLOCK_SKEW).toString()
            : config.text("opt_start_time");
    return since.isEmpty()
        ? config.number("opt_start_seq", 1)
        : migration
            .origin()
            .get(stream, Map.of("start_time", since, "next_by_subj", ">"))
            .map(StoredMessage::sequence)
            .orElse(1L);
  }
}
