package io.natrium.tools.migrate.api;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.subject.Subjects;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** A consumer as its leader describes it. */
public record ConsumerInfo(JsonObject json) {
  /** What the names of the command's own consumers begin with. */
  public static final String READER = "natrium-migrate-";

  private static final Duration MAX_EPHEMERAL = Duration.ofMinutes(5);
  private static final Duration MAX_PULL_PAUSE = Duration.ofSeconds(5);

  /** The number of a delivery, and the sequence of a message. */
  public record Mark(long number, long sequence) {
    public static Mark of(JsonObject json) {
      return new Mark(json.number("consumer_seq"), json.number("stream_seq"));
    }
  }

  public String name() {
    return json.text("name");
  }

  public JsonObject config() {
    return Json.with(Json.stored(json.object("config")), "name", name());
  }

  public Instant created() {
    return Instant.parse(json.text("created"));
  }

  public String leader() {
    return json.object("cluster").text("leader");
  }

  public Mark delivered() {
    return Mark.of(json.object("delivered"));
  }

  public Mark floor() {
    return Mark.of(json.object("ack_floor"));
  }

  /**
   * Whether it is done with exactly the messages up to its floor. Until the first acknowledgement a
   * floor may be 0 wherever the consumer began, and that of nats-server can pass the last initial
   * message of a {@code last_per_subject} consumer. Other consumers look the same while a cluster
   * of nats-server has yet to store a delivery, but their floor is right.
   */
  public boolean knowsFloor() {
    long floor = floor().sequence();
    return floor > 0
        && !(startsAt("last_per_subject") && ackPending() > 0 && floor >= delivered().sequence());
  }

  public long ackPending() {
    return json.number("num_ack_pending");
  }

  /** The messages that it has yet to deliver, and those in flight. */
  public long backlog() {
    return json.number("num_pending") + ackPending();
  }

  /** Includes the messages that were given up, unless {@code max_deliver} is 1. */
  public long redelivered() {
    return json.number("num_redelivered");
  }

  public boolean mayHaveGivenUp() {
    long max = config().number("max_deliver");
    return max == 1
        ? takesAcks() && delivered().number() > 0
        : redelivered() > (max > 0 ? 0 : ackPending());
  }

  /** Whether it may hold messages back for their keys, which do not count as pending. */
  public boolean ordersKeys() {
    return config().object("metadata").has("natrium.order_by")
        || json.object("delivered").has("order_by");
  }

  public boolean acksEach() {
    return config().text("ack_policy").equals("explicit");
  }

  public boolean takesAcks() {
    return !config().text("ack_policy").equals("none");
  }

  /** Whether a worker is attached, or has lately been between two pulls. */
  public boolean hasWorkers() {
    String last = json.object("delivered").text("last_active");
    return json.number("num_waiting") > 0
        || json.flag("push_bound")
        || (!last.isEmpty()
            && json.has("ts")
            && json.number("num_pending") > 0
            && Instant.parse(last).plus(MAX_PULL_PAUSE).isAfter(Instant.parse(json.text("ts"))));
  }

  public boolean startsAt(String deliverPolicy) {
    return config().text("deliver_policy").equals(deliverPolicy);
  }

  /** At least one. */
  public List<String> filters() {
    JsonObject config = json.object("config");
    List<String> several = config.texts("filter_subjects");
    return several.isEmpty() ? List.of(config.text("filter_subject", ">")) : several;
  }

  public boolean matches(String subject) {
    return filters().stream().anyMatch(filter -> Subjects.covers(filter, subject));
  }

  /** Whether it feeds a mirror or a source, which creates it again by itself. */
  public boolean isInternal() {
    return config().flag("direct") || config().flag("sourcing");
  }

  /** Newer clients make a lasting consumer with a name and a long threshold alone. */
  public boolean isDurable() {
    JsonObject config = config();
    boolean isLasting =
        config.number("inactive_threshold") > MAX_EPHEMERAL.toNanos() && takesAcks();
    return !isInternal() && (config.has("durable_name") || isLasting);
  }

  /** Whether it must not deliver during a switch. Watchers only read, and may go on. */
  public boolean needsPause() {
    return isDurable() || (!isInternal() && takesAcks());
  }

  /** Empty if it has never been paused, or has been resumed. */
  public String pauseUntil() {
    return config().text("pause_until");
  }

  /** The stream that it feeds; empty for none. */
  public String copyingStream() {
    JsonObject metadata = config().object("metadata");
    return metadata.text("_nats.src.stream", metadata.text("_nats.mirror.stream"));
  }
}
