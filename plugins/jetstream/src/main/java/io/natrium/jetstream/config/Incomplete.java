package io.natrium.jetstream.config;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * The rules of a declared stream that the server has created and not yet opened. It has its name
 * and subjects and takes consumers, but no messages. A metadata key marks it, so that it stays
 * closed through a crash, and any server of a cluster can finish it. Thread: any.
 */
@NullMarked
public final class Incomplete {
  public static final String KEY = "natrium.incomplete";

  /** The value with which an update opens the stream. It is never stored. */
  private static final String OPEN = "open";

  private Incomplete() {}

  /** The configuration with which a stream is created closed. */
  public static StreamConfig closed(StreamConfig config) {
    return marked(config, "true");
  }

  /** The update that opens a stream, and leaves an open one as it is. */
  public static StreamConfig opening(StreamConfig declared) {
    return marked(declared, OPEN);
  }

  /** What a publish is told that reaches the stream all the same. */
  public static ApiError refusal() {
    return ErrorCode.STREAM_FAILED.with("stream is closed until its declared consumers exist");
  }

  static boolean opens(StreamConfig update) {
    return OPEN.equals(update.metadata().get(KEY));
  }

  /**
   * What an {@link #opening} makes of a stream. Several servers may send it, and a late one must
   * not undo a client's update, so it only gives back the declared {@code first_seq}, which the
   * successor of a lost stream was created without.
   */
  static StreamConfig opened(StreamConfig old, StreamConfig opening) {
    return old.isIncomplete()
        ? unmarked(old).toBuilder().firstSeq(opening.firstSeq()).build()
        : old;
  }

  /** An application that sets its stream up at every start neither opens nor closes it. */
  static StreamConfig asMarkedIn(StreamConfig old, StreamConfig wanted) {
    return old.isIncomplete() ? closed(wanted) : unmarked(wanted);
  }

  /** Whether a repeated creation asks for what a stream is, or will be once it is open. */
  static boolean isSame(StreamConfig existing, StreamConfig wanted) {
    return opened(existing, wanted).equals(unmarked(wanted));
  }

  private static StreamConfig marked(StreamConfig config, String value) {
    Map<String, String> metadata = new HashMap<>(config.metadata());
    metadata.put(KEY, value);
    return config.toBuilder().metadata(metadata).build();
  }

  private static StreamConfig unmarked(StreamConfig config) {
    Map<String, String> metadata = new HashMap<>(config.metadata());
    metadata.remove(KEY);
    return config.toBuilder().metadata(metadata).build();
  }
}
