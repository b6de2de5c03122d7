package io.natrium.jetstream.ingest;

import io.natrium.jetstream.cold.ArchiveRead;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.ReadResult;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.shared.log.Record;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The reads that the decision on a publish needs. While one is pending the publish waits, and the
 * shard offers it again afterwards. Owner: the shard.
 */
@NullMarked
public final class PublishReads {

  /** After so many loads a publish fails: its batch needs more than the cache holds. */
  private static final int MAX_LOADS = 10_000;

  private final class Reader {
    final Waiter failing = Waiter.failing(this::resume);
    @Nullable Stall stall;

    private void resume() {
      if (stall == null) {
        loads++;
      } else {
        stall.resumed().complete(null);
      }
    }
  }

  private final StoredMessages messages;
  private final InFlight inFlight;
  private final Displaced displaced;
  private final SubjectIndex subjects;
  private final WildcardGuards guards;
  private int loads;

  /** Of the waiters, only this one reads messages, and so may wait for an archive. */
  private Reader reader = new Reader();

  private final Waiter patient = Waiter.patient(() -> loads++);
  private final Waiter retrying = Waiter.retrying(() -> loads++);

  PublishReads(StreamMessages messages, InFlight inFlight) {
    this.messages = messages.queries();
    this.inFlight = inFlight;
    displaced = new Displaced(messages);
    subjects = messages.subjects();
    guards = new WildcardGuards(messages.queries(), inFlight);
  }

  WildcardGuards guards() {
    return guards;
  }

  /** The last message of the subject that a guard speaks of, or {@link WildcardGuards#PENDING}. */
  long latest(Message message, PublishHeaders headers) {
    PublishHeader other = PublishHeader.EXPECTED_LAST_SUBJECT_SEQUENCE_SUBJECT;
    if (!headers.has(other)) {
      return latest(message.buffer(), message.subjectOffset(), message.subjectLength());
    }
    return Subjects.hasWildcard(headers.bytes(), headers.offset(other), headers.length(other))
        ? guards.latest(headers.text(other))
        : latest(headers.bytes(), headers.offset(other), headers.length(other));
  }

  private long latest(byte[] bytes, int offset, int length) {
    int subject = subjects.find(bytes, offset, length);
    return subject == SubjectIndex.NONE ? 0 : subjects.latest(subject);
  }

  /** For lookups whose failure rejects the publish. */
  public Waiter waiter() {
    return reader.failing;
  }

  boolean isWaiting() {
    return reader.failing.isWaiting()
        || patient.isWaiting()
        || retrying.isWaiting()
        || guards.isWaiting();
  }

  /** Leaves a stalled read to the caller, so that other publishes can read; null without one. */
  public @Nullable Stall takeStall() {
    ArchiveRead read = reader.failing.stalledRead();
    if (read == null) {
      return null;
    }
    Stall stall = new Stall(read, new CompletableFuture<>());
    reader.stall = stall;
    reader = new Reader();
    release();
    return stall;
  }

  /** An attempt to decide has ended. */
  void release() {
    if (loads > 0 && !isWaiting()) {
      loads = 0;
      reader.failing.forgetFailure();
      patient.forgetFailure();
    }
  }

  ReadResult read(long sequence, Record into) {
    return loads >= MAX_LOADS ? ReadResult.FAILED : messages.read(sequence, into, reader.failing);
  }

  /** See {@link PublishCheck#loadDisplaced}. */
  Lookup loadDisplaced(
      StreamConfig config, Message message, PublishHeaders headers, boolean mayFail) {
    if (loads == 0) {
      displaced.restart();
    }
    return displaced.load(
        inFlight.count(), inFlight.bytes(), config, message, headers, mayFail ? patient : retrying);
  }
}
