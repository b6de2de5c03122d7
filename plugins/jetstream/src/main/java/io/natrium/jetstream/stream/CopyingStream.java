package io.natrium.jetstream.stream;

import io.natrium.jetstream.cold.ArchiveStatus;
import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.ingest.ShardBuffers;
import io.natrium.jetstream.ingest.Stall;
import io.natrium.spi.session.Message;
import java.util.Optional;

/** A stream as what copies other streams into it uses it. Owner: the shard's thread. */
public interface CopyingStream {

  /** What becomes of a copy. */
  enum Copied {
    /** It is on its way into the log, or passed over as a duplicate or for its schema. */
    STORED,
    /** It has to come again once what is in flight is applied. */
    WAIT,
    /** The stream does not take it now; {@link #refusal} says why. */
    REFUSED
  }

  String account();

  /** Its number in its shard. */
  long number();

  StreamConfig config();

  /** The memory of its shard. */
  ShardBuffers buffers();

  /** The sequence that the next message gets. */
  long next();

  /** The time of the shard. */
  long now();

  /** When the last message that is in effect was stored, in ns since 1970. */
  long lastTime();

  /** Whether a message is in effect. */
  boolean hasApplied(long sequence);

  /** How far a source is copied, as far as that is in effect. */
  SourcePosition position(String source);

  /**
   * Stores a message of the stream that this one mirrors. Sequences before it that are missing are
   * skipped.
   *
   * @param message borrowed for the call
   * @param sequence its sequence there, not below {@link #next}
   * @param time when it was stored there, in ns since 1970
   */
  Copied mirror(Message message, long sequence, long time, long now);

  /** Notes which stream it is that this one mirrors, so that {@link #position} has it. */
  void identify(String mirror, String identity);

  /** Has a source go on behind a sequence, in whichever stream has its name. */
  void resumeAfter(String source, long sequence);

  /** Takes the creation time of the stream that it replaces, by which sources recognize that. */
  void inherit(long created);

  /** Notes that a mirror has nearly all of its origin, so that it may answer direct gets for it. */
  void caughtUp();

  /** Goes on behind a sequence that the mirrored stream does not have. */
  void skipTo(long last);

  /**
   * Stores a message of a source behind all others.
   *
   * @param message with the header that says where it is from; borrowed for the call
   */
  Copied source(Message message, long now);

  /** Likewise for a message that the stream has had before, whose subject is not transformed. */
  Copied append(Message message, long now);

  /** Counts and logs a refused copy that is not offered again. */
  void countDropped(ApiError refusal);

  /** Whether a publish or a copy that has to wait does so for a read. */
  boolean isLoading();

  /** Takes that read off the stream if it has stalled; null if it has not. */
  Stall takeStall();

  /** Bytes that the limits of its account and its server still have room for. */
  long freeBytes(long now);

  /** Empty if it does without an archive. */
  Optional<ArchiveStatus> archive();

  /** Why the last copy was refused, null if it was not. */
  ApiError refusal();

  /** A subject with white space would break the line on which the message is delivered. */
  static boolean hasSubject(Message message) {
    for (int i = 0; i < message.subjectLength(); i++) {
      byte each = message.buffer()[message.subjectOffset() + i];
      if (each == ' ' || each == '\t' || each == '\r' || each == '\n') {
        return false;
      }
    }
    return message.subjectLength() > 0;
  }
}
