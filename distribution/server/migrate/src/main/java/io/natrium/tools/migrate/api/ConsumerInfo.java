package io.natrium.tools.migrate.api;

import io.natrium.spi.json.JsonObject;

/** A consumer as its leader describes it. */
public record ConsumerInfo(JsonObject json) {
  /** What the names of the command's own consumers begin with. */
  public static final String READER = "natrium-migrate-";

  public String name() {
    return json.text("name");
  }

  public JsonObject config() {
    return Json.stored(json.object("config"));
  }

  /** Whether it feeds a mirror or a source, which creates it again by itself. */
  public boolean isInternal() {
    return config().flag("direct") || config().flag("sourcing");
  }

  public boolean isDurable() {
    return !isInternal() && !config().text("durable_name").isEmpty();
  }

  /** Whether it must not deliver during a switch. Watchers only read, and may go on. */
  public boolean needsPause() {
    return isDurable() || (!isInternal() && !config().text("ack_policy").equals("none"));
  }

  /** Empty if it has never been paused, or has been resumed. */
  public String pauseUntil() {
    return config().text("pause_until");
  }
}
