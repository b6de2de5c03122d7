package io.natrium.jetstream.api;

import io.natrium.jetstream.config.Discard;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.messages.SourceInfo;
import io.natrium.jetstream.messages.StreamInfo;
import java.time.Duration;
import java.time.Instant;

/**
 * Picks the streams that need attention, so that nobody has to fetch all of them. The dashboard's
 * diagnosis.js puts the same conditions into words. Pure.
 */
final class Symptoms {

  private static final Duration SILENT_ORIGIN = Duration.ofSeconds(10);
  private static final double NEARLY_FULL = 0.9;

  private Symptoms() {}

  /** Whether a stream rejects, lacks or cannot archive messages. */
  static boolean has(StreamInfo stream, Instant now) {
    return isFull(stream.config(), stream.state())
        || !stream.state().lost().isEmpty()
        || (!stream.config().isStandby()
            && stream.copied().stream().anyMatch(origin -> isCutOff(origin, stream.created(), now)))
        || stream
            .state()
            .archive()
            .filter(archive -> !(archive.damage() + archive.progress().problem()).isEmpty())
            .isPresent();
  }

  private static boolean isFull(StreamConfig config, StreamInfo.State state) {
    long withNext = state.bytes() + state.bytes() / Math.max(1, state.messages());
    return config.discard() == Discard.NEW
        && (config.maxMsgs() > 0 && state.messages() >= NEARLY_FULL * config.maxMsgs()
            || config.maxBytes() > 0
                && (withNext > config.maxBytes()
                    || state.bytes() >= NEARLY_FULL * config.maxBytes()));
  }

  private static boolean isCutOff(SourceInfo origin, Instant created, Instant now) {
    Duration silence =
        origin.active() < 0 ? Duration.between(created, now) : Duration.ofNanos(origin.active());
    return origin.error().isPresent() || silence.compareTo(SILENT_ORIGIN) > 0;
  }
}
