package io.natrium.jetstream.replica;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.ingest.Outbox;
import io.natrium.jetstream.stream.LeaderlessDrops;
import io.natrium.jetstream.stream.Stream;
import io.natrium.shared.raft.Succession;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether the publishes of this server's clients reach the leader of a stream, and has
 * {@link LeaderlessDrops} count them while they do not. Owner: the shard.
 */
@NullMarked
final class LeaderWatch {

  private static final long POLL_NANOS = 1_000_000;

  private final Stream stream;
  private final Succession succession;
  private final Runnable resubscribe;
  private @Nullable LeaderlessDrops drops;
  private String leader = "";

  /** Counts the events, so that each ends the polling of the one before. */
  private long events;

  LeaderWatch(Stream stream, Succession succession, Runnable resubscribe) {
    this.stream = stream;
    this.succession = succession;
    this.resubscribe = resubscribe;
  }

  Optional<LeaderlessDrops> drops() {
    return Optional.ofNullable(drops);
  }

  /** The group misses its leader only after an election timeout, and publishes are lost at once. */
  void routeChanged(String peer, boolean isOpen) {
    if (peer.equals(leader)) {
      if (isOpen) {
        leaderChanged(peer);
      } else {
        leaderGone();
        resubscribe.run();
      }
    }
  }

  /** Counts from now on. The caller updates the subscriptions. */
  void leaderGone() {
    events++;
    drops = new LeaderlessDrops(stream.ingest().drops(), true);
  }

  /** Takes the leader that the group knows, empty for none. */
  void leaderChanged(String known) {
    leader = known;
    events++;
    if (known.isEmpty() && drops == null) {
      drops = new LeaderlessDrops(stream.ingest().drops(), false);
      resubscribe.run();
    } else if (!known.isEmpty()) {
      awaitSubscriptions(events, succession.now() + succession.timeout());
    }
  }

  /**
   * A leader subscribes one commit after its election, and the routes take time to pass that on.
   */
  private void awaitSubscriptions(long event, long deadline) {
    if (drops == null || event != events) {
      return;
    }
    if (drops.isCounting() && !isSubscribed() && succession.now() < deadline) {
      succession.after(POLL_NANOS, () -> awaitSubscriptions(event, deadline));
    } else {
      drops = null;
      resubscribe.run();
    }
  }

  /** The marker tells the leader from a plain subscriber, except with {@code no_ack}. */
  private boolean isSubscribed() {
    Outbox outbox = stream.outbox();
    String marker = stream.config().noAck() ? "" : Outbox.PUB_ACK_MARKER;
    return outbox == null
        || stream.config().subjects().stream()
            .allMatch(
                subject ->
                    outbox.hasInterest(subject.getBytes(UTF_8))
                        && outbox.hasInterest((marker + subject).getBytes(UTF_8)));
  }
}
