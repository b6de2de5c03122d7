package io.natrium.jetstream.repair;

import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.ingest.PublishHeader;
import io.natrium.jetstream.ingest.PublishHeaders;
import io.natrium.jetstream.messages.Ranges;
import io.natrium.jetstream.messages.Removal;
import io.natrium.jetstream.stream.StreamState;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.chunk.ChunkScanner;
import io.natrium.shared.log.loss.Purges;
import io.natrium.shared.log.loss.Sequences;
import io.natrium.spi.subject.Subjects;
import io.natrium.spi.wire.Quoted;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * What a store and its quarantine say of one stream number, and which messages may return to it.
 * Belongs to one thread.
 */
final class StoredStream {

  /** Where a record was found. */
  enum Place {
    CHECKPOINT,
    RECENT,
    QUARANTINE
  }

  /** What becomes of a message in quarantine. */
  enum Fate {
    PRESENT,
    GONE,
    ADOPTED,
    EXPORTED,

    /** Exported too, because a later purge or rollup would have removed it. */
    PURGED
  }

  private static final int PAGE = 32;

  final long number;

  /** The latest state in the store; null if the store has no such stream. */
  private @Nullable StreamState state;

  private @Nullable StreamState quarantined;

  /**
   * A hash of the time of each message, 0 for none, by page. Equal times tell a copy from a reused
   * sequence.
   */
  private final Map<Long, int[]> times = new HashMap<>();

  private final Sequences erased = new Sequences();
  private final PublishHeaders headers = new PublishHeaders();

  /** The sequence of the last rollup of each subject, and of the whole stream. */
  private final Map<String, Long> subjectRollups = new HashMap<>();

  private long streamRollup;
  private long checkpointed;
  private long lacking;
  private long formerlyLost;
  private long firstRecent;
  private long newest;
  private long newestTime;
  private long highestQuarantined;
  private boolean hasDeletion;

  /** Whether a group or an archive has to agree with its messages. */
  private boolean isShared;

  private boolean isRevived;

  StoredStream(long number) {
    this.number = number;
  }

  void take(Record record, Place place) {
    switch (record.type()) {
      case MESSAGE -> takeMessage(record, place);
      case STREAM -> takeState(StreamState.read(record), place);
      case STREAM_DELETED -> {
        hasDeletion = true;
        state = place == Place.QUARANTINE ? state : null;
      }
      case REMOVED -> {
        for (Removal removal = new Removal().read(record); removal.erases() && removal.next(); ) {
          erased.add(removal.from(), removal.to());
        }
      }
      case GROUP, ARCHIVE, ARCHIVE_LEDGER -> isShared = true;
      default -> {}
    }
  }

  private void takeMessage(Record message, Place place) {
    if (place == Place.QUARANTINE) {
      highestQuarantined = Math.max(highestQuarantined, message.sequence());
      return;
    }
    add(message);
    noteRollup(message);
    if (message.sequence() > newest) {
      newest = message.sequence();
      newestTime = message.time();
    }
    if (place == Place.CHECKPOINT) {
      lacking--;
    } else if (firstRecent == 0) {
      firstRecent = message.sequence();
    }
  }

  private void noteRollup(Record message) {
    if (message.message().headerLength() == 0
        || !headers.read(message.message()).has(PublishHeader.ROLLUP)
        || known().filter(own -> !own.config().allowRollupHdrs()).isPresent()) {
      return;
    }
    if (headers.rollsUpSubject()) {
      subjectRollups.merge(message.message().subject(), message.sequence(), Math::max);
    } else {
      streamRollup = Math.max(streamRollup, message.sequence());
    }
  }

  private void takeState(StreamState found, Place place) {
    for (Ranges.Cursor range = found.erased().cursor(); range.next(); ) {
      erased.add(range.first(), range.last());
    }
    isShared |= found.archive().length > 0;
    if (place == Place.CHECKPOINT) {
      checkpointed = found.last();
      lacking = found.messages();
      formerlyLost = found.lost();
    }
    if (place != Place.QUARANTINE) {
      state = found;
    } else if (quarantined == null || found.created() >= quarantined.created()) {
      quarantined = found;
    }
  }

  /** Notes that the stream has a message. */
  void add(Record message) {
    times
            .computeIfAbsent(message.sequence() / PAGE, any -> new int[PAGE])[
            (int) (message.sequence() % PAGE)] =
        hash(message);
  }

  private static int hash(Record message) {
    return Long.hashCode(message.time()) | Integer.MIN_VALUE;
  }

  /** Its state in the store, or else in quarantine. */
  Optional<StreamState> known() {
    return Optional.ofNullable(state == null ? quarantined : state);
  }

  /** Whether a message of a chunk that names no stream may have been published to this one. */
  boolean mayOwn(String subject, long time) {
    return known()
        .filter(
            own ->
                time >= own.created()
                    && own.config().subjects().stream()
                        .anyMatch(filter -> Subjects.covers(filter, subject)))
        .isPresent();
  }

  /** Whether it has the name or a subject of a stream in the same account. */
  boolean collidesWith(StreamState other) {
    StreamConfig theirs = other.config();
    return state != null
        && state.account().equals(other.account())
        && (state.config().name().equals(theirs.name())
            || state.config().subjects().stream()
                .anyMatch(
                    own ->
                        theirs.subjects().stream().anyMatch(each -> Subjects.overlap(own, each))));
  }

  boolean canBeRevived() {
    return state == null
        && quarantined != null
        && !hasDeletion
        && !isShared
        && quarantined.config().numReplicas() <= 1;
  }

  /** Lets a lost stream exist again, and returns its state for the checkpoint. */
  Record revive(long lastKnown) {
    StreamState former = Objects.requireNonNull(quarantined);
    checkpointed =
        firstRecent > 0
            ? firstRecent - 1
            : LongStream.of(lastKnown, former.last(), newest, highestQuarantined)
                .max()
                .orElseThrow();
    state = former.emptyAt(checkpointed);
    isRevived = true;
    return state.write(new Record(), number, 0, former.lastTime());
  }

  boolean isBehindCheckpoint(Record message) {
    return message.sequence() > checkpointed;
  }

  /**
   * Decides on a message.
   *
   * @param reported the sequences that starts have reported as lost
   * @param mayBeLost false if a stream that is not in the store is known to be deleted
   */
  Fate fate(Record message, Sequences reported, boolean mayBeLost, Purges purges) {
    long sequence = message.sequence();
    if (erased.contains(sequence)) {
      return Fate.GONE;
    }
    if (state == null) {
      return mayBeLost && !hasDeletion ? Fate.EXPORTED : Fate.GONE;
    }
    int[] page = times.get(sequence / PAGE);
    int present = page == null ? 0 : page[(int) (sequence % PAGE)];
    if (present != 0) {
      return present == hash(message) ? Fate.PRESENT : Fate.EXPORTED;
    }
    boolean isLost = isRevived || reported.contains(sequence);
    if (!isLost
        && !isBehindCheckpoint(message)
        && lacking <= 0
        && (formerlyLost == 0 || !reported.isEmpty())) {
      return Fate.GONE;
    }
    if (isPurged(message, purges)) {
      return Fate.PURGED;
    }
    // A former release may have given the number, or the lower sequences, away again.
    boolean isOfEarlierStream = !isLost && message.time() < state.created();
    boolean hidesNewerValue =
        state.config().maxMsgsPerSubject() > 0 && sequence > newest && message.time() < newestTime;
    return isShared || isOfEarlierStream || hidesNewerValue ? Fate.EXPORTED : Fate.ADOPTED;
  }

  private boolean isPurged(Record message, Purges purges) {
    long sequence = message.sequence();
    String subject = message.message().subject();
    return sequence < Math.max(streamRollup, subjectRollups.getOrDefault(subject, 0L))
        || purges.covers(number, sequence, filter -> Subjects.covers(filter, subject));
  }

  @Override
  public String toString() {
    return known()
        .map(own -> "stream " + Quoted.of(own.account() + " > " + own.config().name()))
        .orElse(
            number == ChunkScanner.UNKNOWN_STREAM ? "unknown streams" : "stream number " + number);
  }
}
