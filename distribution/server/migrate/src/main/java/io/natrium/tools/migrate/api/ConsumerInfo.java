package io.natrium.tools.migrate.api;

import io.natrium.spi.json.JsonObject;
import java.time.Duration;

/** A consumer as its leader describes it. */
public record ConsumerInfo(JsonObject json) {
  /** What the names of the command's own consumers begin with. */
  public static final String READER = "natrium-migrate-";

  private static final Duration MAX_EPHEMERAL = Duration.ofMinutes(5);

  public String name() {
    return json.text("name");
  }

  public JsonObject config() {
    return Json.with(Json.stored(json.object("config")), "name", name());
  }

  /** Whether it feeds a mirror or a source, which creates it again by itself. */
  public boolean isInternal() {
    return config().flag("direct") || config().flag("sourcing");
  }

  /** Newer clients make a lasting consumer with a name and a long threshold alone. */
  public boolean isDurable() {
    JsonObject config = config();
    boolean isLasting =
        config.number("inactive_threshold") > MAX_EPHEMERAL.toNanos()
            && !config.text("ack_policy").equals("none");
    return !isInternal() && (config.has("durable_name") || isLasting);
  }

  /** Whether it must not deliver during a switch. Watchers only read, and may go on. */
  public boolean needsPause() {
    return isDurable() || (!isInternal() && !config().text("ack_policy").equals("none"));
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
