package io.natrium.jetstream.shard;

import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.messages.SourceInfo;
import io.natrium.jetstream.stream.CopyingStream;
import io.natrium.jetstream.stream.SourcePosition;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What the streams of a {@link Shard} copy from others, as the shard uses it. Owner: the shard's
 * thread.
 */
public interface ShardSources {

  /** A shard whose streams copy nothing. */
  ShardSources NONE =
      new ShardSources() {
        @Override
        public void changed(CopyingStream stream) {
          // nothing to copy
        }

        @Override
        public void removed(CopyingStream stream) {
          // nothing was copied
        }

        @Override
        public List<SourceInfo> info(CopyingStream stream) {
          return List.of();
        }
      };

  /** A stream can be used, or has another configuration. */
  void changed(CopyingStream stream);

  /** The names of the sources that an update adds with a start sequence or time. */
  default Set<String> addedWithStart(StreamConfig former, StreamConfig changed) {
    return Set.of();
  }

  /** The positions to store with an update, so that an edited source copies nothing twice. */
  default Map<String, SourcePosition> positionsAfter(CopyingStream stream, StreamConfig changed) {
    return Map.of();
  }

  /** A stream is gone. */
  void removed(CopyingStream stream);

  /** Another replica of the stream goes on copying. */
  default void paused(CopyingStream stream) {}

  /** The origins of a stream, in the order of its configuration. */
  List<SourceInfo> info(CopyingStream stream);

  /** Nothing of what was copied and not applied is stored. */
  default void rejected() {}

  /** Does what is due; called in every round. */
  default void run(long now) {}

  /** When {@link #run} is to be called at the latest. */
  default long due() {
    return Long.MAX_VALUE;
  }

  /** The shard ends. */
  default void end() {}
}
