package io.natrium.jetstream.stream;

import io.natrium.jetstream.ingest.Ingest;
import io.natrium.jetstream.time.Monotonic;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * Counts what clients of this server publish to a stream while its replica here reaches no leader.
 * A publisher with a reply subject gets "no responders" instead. Thread: any.
 */
@NullMarked
public final class LeaderlessDrops implements MessageSink {

  /**
   * A follower knows no leader for a moment at its start and in a transfer, and nothing is lost.
   */
  private static final Duration FOLLOWER_GRACE = Duration.ofSeconds(1);

  private final Ingest.Drops drops;
  private final long countsFrom;

  /** Begins to count: at once if the leader is known to be gone, and else after a grace period. */
  public LeaderlessDrops(Ingest.Drops drops, boolean isGone) {
    this.drops = drops;
    countsFrom = Monotonic.nanos() + (isGone ? 0 : FOLLOWER_GRACE.toNanos());
  }

  /** Whether the grace period is over. */
  public boolean isCounting() {
    return Monotonic.nanos() - countsFrom >= 0;
  }

  @Override
  public void onMessage(Message message) {
    if (message.replyLength() == 0 && isCounting()) {
      drops.dropped(1, "it has no leader");
    }
  }

  @Override
  public boolean isObserver() {
    return true;
  }
}
