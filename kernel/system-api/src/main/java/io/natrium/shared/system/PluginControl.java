package io.natrium.shared.system;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The plugins of a server. An operation returns at once, and completes when over. Thread: any. */
public interface PluginControl extends PluginDirectories {

  /** All plugins as they are now. */
  List<Status> plugins();

  /** SHA-256 of the jar of a plugin, in hexadecimal. May read the file. */
  Optional<String> checksum(String id);

  /** What a reload or an unload of a plugin would disturb now. */
  default Cost cost(String id) {
    return new Cost(List.of(), false);
  }

  /** What was not taken in and is still there. */
  List<Refused> refused();

  /**
   * Looks through the folders and archives that are not loaded as plugins, and refuses those that
   * hold an authenticator. Reads files.
   */
  default void reviewIgnoredFiles() {}

  /** How many unloaded plugins left something behind that holds their classes. */
  long uncollected();

  /** Publishes that were refused because a plugin was away whose interceptor fails closed. */
  long refusedMessages();

  /**
   * Plugins whose required authenticator is away, and for how long. Nobody is admitted meanwhile.
   */
  Map<String, Duration> absences();

  /** Loads a plugin from a jar and starts it. */
  CompletableFuture<Result> load(Path jar);

  /** Drains, stops and unloads a plugin; those that cannot do without it stop first. */
  CompletableFuture<Result> unload(String id, Duration grace);

  /** Replaces a plugin by what its jar holds now. */
  CompletableFuture<Result> reload(String id, Duration grace);

  /** Reloads a plugin from another jar with the same id. */
  CompletableFuture<Result> replace(String id, Path jar, Duration grace);

  /**
   * A plugin at one moment.
   *
   * @param source {@code class path} or the path of its jar
   * @param state in lower case, such as {@code active}
   * @param reason for the state, may be empty
   * @param loopHolds how often it held an IO loop for too long
   */
  record Status(
      String id,
      String version,
      String source,
      String state,
      boolean failed,
      String reason,
      long calls,
      long errors,
      Duration timeSpent,
      Duration p99,
      Duration longest,
      long loopHolds,
      Optional<Instant> startedAt) {}

  /**
   * What goes with a plugin.
   *
   * @param dependents the other running plugins that stop
   * @param hasConnections whether the plugin itself listens or dials through the server
   */
  record Cost(List<String> dependents, boolean hasConnections) {}

  /** A jar that was not taken in; the id is its file name if it has none. */
  record Refused(String id, String source, String reason) {}

  /**
   * The end of an operation.
   *
   * @param reason empty if it is done
   * @param affected other plugins that were stopped for it
   */
  record Result(String id, Outcome outcome, String reason, List<String> affected) {}

  /** How an operation ended. */
  enum Outcome {
    /** As asked. */
    DONE,
    /** Nothing was changed. */
    REFUSED,
    /** It was carried out, but the plugin does not work. */
    FAILED
  }
}
