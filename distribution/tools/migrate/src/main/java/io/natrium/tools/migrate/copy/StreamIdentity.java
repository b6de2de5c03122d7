package io.natrium.tools.migrate.copy;

import io.natrium.tools.migrate.api.JetStream;
import io.natrium.tools.migrate.api.StoredMessage;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.state.Ledger;
import io.natrium.tools.migrate.state.StreamRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

/**
 * Recognizes a copied stream by its history when the origin reports another creation time, as the
 * replicas of a restored stream do in nats-server. It gives such a description the recorded time,
 * by which all other code knows the stream. Thread: any.
 */
public final class StreamIdentity implements UnaryOperator<StreamInfo> {

  /** The times of the replicas of one stream differ by how long its restore took. */
  private static final Duration MAX_SPREAD = Duration.ofHours(1);

  private final JetStream origin;
  private final JetStream target;
  private final Ledger ledger;

  /** The name, the reported time and the recorded time of those that were recognized. */
  private final Set<List<String>> known = ConcurrentHashMap.newKeySet();

  public StreamIdentity(JetStream origin, JetStream target, Ledger ledger) {
    this.origin = origin;
    this.target = target;
    this.ledger = ledger;
  }

  @Override
  public StreamInfo apply(StreamInfo stream) {
    String recorded = ledger.find(stream.name()).map(StreamRecord::created).orElse("");
    if (recorded.isEmpty() || recorded.equals(stream.created())) {
      return stream;
    }
    List<String> alias = List.of(stream.name(), stream.created(), recorded);
    if (!known.contains(alias)
        && target
            .findStream(stream.name())
            .filter(copy -> copy.copyOf().equals(recorded) && sharesHistory(stream, copy))
            .isEmpty()) {
      return stream;
    }
    known.add(alias);
    return stream.createdAt(recorded);
  }

  private boolean sharesHistory(StreamInfo stream, StreamInfo copy) {
    long witness = origin.lastUpTo(stream, Math.min(stream.last(), copy.last()));
    Optional<StoredMessage> message =
        witness == 0 ? Optional.empty() : origin.next(stream.name(), witness - 1);
    if (message.filter(found -> found.sequence() == witness).isPresent()) {
      CopyCursor cursor = new CopyCursor(target, copy.name());
      cursor.advanceTo(witness);
      return cursor.matches(message.get());
    }
    // A queue may have none of the copied messages left.
    if (copy.isUntouched() || stream.last() < copy.last()) {
      return false;
    }
    Instant created = Instant.parse(stream.created());
    boolean existedMeanwhile =
        created.isBefore(copy.lastTime())
            && created.isAfter(Instant.parse(copy.copyOf()).minus(MAX_SPREAD));
    return existedMeanwhile
        || (stream.last() == copy.last() && stream.lastTime().equals(copy.lastTime()));
  }
}
