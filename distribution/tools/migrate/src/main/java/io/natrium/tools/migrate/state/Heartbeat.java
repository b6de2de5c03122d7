package io.natrium.tools.migrate.state;

import io.natrium.spi.json.JsonObject;
import io.natrium.tools.migrate.api.Json;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What {@code follow} records after each pass, for all copies of an account at once. The target's
 * servers read {@code oldest}, {@code incomplete}, {@code aside} and {@code problem} for their
 * monitoring. All times are by the target's clock.
 */
public record Heartbeat(JsonObject json) {
  /** In place of a stream's name, which cannot have a slash. */
  static final String KEY = "/follow";

  private static final int MAX_PROBLEM = 400;

  private Heartbeat with(String field, @Nullable Object value) {
    return new Heartbeat(Json.with(json, field, value));
  }

  /** The run that may write it. */
  public String follower() {
    return json.text("writer");
  }

  Heartbeat follower(String run) {
    return with("writer", run);
  }

  /** The time of which the copies are complete whose records name a run. */
  Optional<Instant> timeOf(String run) {
    return Optional.of(json.text("time"))
        .filter(time -> !run.isEmpty() && json.text("run").equals(run))
        .map(Instant::parse);
  }

  Heartbeat passed(String run, Instant time) {
    return with("run", run).with("time", time.toString()).problem("");
  }

  /**
   * With the earliest of the times of the copies. A copy that has none keeps the former value, so
   * the age grows until it is complete.
   */
  Heartbeat oldest(List<Optional<Instant>> times, Instant now) {
    Instant former = Instant.parse(json.text("oldest", now.toString()));
    Instant oldest =
        times.stream().map(each -> each.orElse(former)).min(Instant::compareTo).orElse(now);
    return with("oldest", oldest.toString())
        .with("incomplete", times.stream().filter(Optional::isEmpty).count());
  }

  /** With the number of copies that are set aside. */
  Heartbeat aside(long count) {
    return with("aside", count);
  }

  /** Why the last pass was not complete; empty if it was. */
  public String problem() {
    return json.text("problem");
  }

  Heartbeat problem(String text) {
    return with(
        "problem", text.isEmpty() ? null : text.substring(0, Math.min(MAX_PROBLEM, text.length())));
  }
}
