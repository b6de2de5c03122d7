package io.natrium.jetstream.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.Reads;
import io.natrium.jetstream.config.Standby;
import io.natrium.jetstream.ingest.Answers;
import io.natrium.spi.account.ReadLimit;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * Stores the batches of a migration under the sequences and times of their origin. They come like
 * publishes, so they share the fair queues and reach only the leader. Owner: the shard.
 */
@NullMarked
public final class StandbyIntake {
  /** The subject of a batch, before the name of the stream. */
  public static final String SUBJECT = "$JS.API.STANDBY.APPEND.";

  // A message of max_payload bytes does not fit into one publish with its subject and sequence.
  private static final byte WHOLE = 0;
  private static final byte FIRST_PART = 1;
  private static final byte SECOND_PART = 2;

  private static final byte[] NONE = {};

  private final Stream stream;
  private final byte[] subject;
  private byte[] firstPart = NONE;

  StandbyIntake(Stream stream) {
    this.stream = stream;
    subject = (SUBJECT + stream.name()).getBytes(UTF_8);
  }

  /** Whether a publish is a batch. Does not allocate. */
  boolean takes(Message publish) {
    int from = publish.subjectOffset();
    return Arrays.equals(
        publish.buffer(), from, from + publish.subjectLength(), subject, 0, subject.length);
  }

  /** Bytes of heap that it holds. */
  long memory() {
    return firstPart.length;
  }

  /** False if the batch has to come again once what is in flight is applied. */
  boolean take(Message publish, long now, Answers answers) {
    try {
      if (!store(publish, now)) {
        return false;
      }
      stream.ingest().answer(publish, stream.lastGiven(), null, answers);
    } catch (ApiException refusal) {
      firstPart = NONE;
      stream.ingest().answer(publish, 0, refusal.error(), answers);
    }
    stream.count();
    return true;
  }

  private boolean store(Message publish, long now) {
    // As in a restore, nobody checks what the schedules among the messages will read.
    if (ReadLimit.in(HeaderBlock.of(publish)).isPresent()) {
      throw new ApiException(Reads.refusal(">"));
    }
    ErrorCode.STREAM_FAILED.when(!stream.lifecycle().isStandby(), "stream is not on standby");
    StandbyBatch.refuse(publish.payloadLength() <= Integer.BYTES, "it is cut off");
    ByteBuffer in =
        ByteBuffer.wrap(publish.buffer(), publish.payloadOffset(), publish.payloadLength());
    byte part = in.get();
    int checksum = in.getInt();
    if (part == FIRST_PART) {
      stream.heap().require(in.remaining());
      firstPart = new byte[in.remaining()];
      in.get(firstPart);
      return true;
    }
    StandbyBatch.refuse(part != WHOLE && part != SECOND_PART, "its kind is unknown");
    if (part == SECOND_PART) {
      // A former leader may have got the first part.
      ErrorCode.STREAM_WRONG_LAST_SEQUENCE.when(firstPart.length == 0, stream.lastGiven());
      in = ByteBuffer.allocate(firstPart.length + in.remaining()).put(firstPart).put(in).flip();
    }
    boolean isStored = store(StandbyBatch.read(in, checksum), now);
    firstPart = isStored ? NONE : firstPart;
    return isStored;
  }

  /** A batch may overlap what the stream has, so it can be repeated, but must leave no gap. */
  private boolean store(StandbyBatch batch, long now) {
    Standby.requireCopyOf(batch.origin(), stream.config());
    ErrorCode.STREAM_WRONG_LAST_SEQUENCE.when(
        batch.after() > stream.lastGiven(), stream.lastGiven());
    Copying copying = stream.copying();
    for (StandbyBatch.Entry entry : batch.entries()) {
      if (entry.sequence() < copying.next()) {
        continue;
      }
      CopyingStream.Copied result =
          copying.mirror(entry.message(), entry.sequence(), entry.time(), now);
      if (result == CopyingStream.Copied.WAIT) {
        return false;
      } else if (result == CopyingStream.Copied.REFUSED) {
        throw new ApiException(copying.refusal());
      }
    }
    if (batch.last() >= copying.next()) {
      copying.skipTo(batch.last());
    }
    return true;
  }
}
