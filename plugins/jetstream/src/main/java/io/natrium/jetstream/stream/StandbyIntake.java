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
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Stores the batches of a migration under the sequences and times of their origin. They come like
 * publishes, so they share the fair queues and reach only the leader. Owner: the shard.
 */
@NullMarked
public final class StandbyIntake {
  /** The subject of a batch, before the name of the stream. */
  public static final String SUBJECT = "$JS.API.STANDBY.APPEND.";

  // A stored message may be larger than a publish, so a batch can come in parts.
  private static final byte WHOLE = 0;
  private static final byte FIRST_PART = 1;
  private static final byte LAST_PART = 2;
  private static final byte MIDDLE_PART = 3;

  /** The largest {@code max_payload}, and room for what a server adds. */
  private static final int MAX_BYTES = 65 << 20;

  private final Stream stream;
  private final byte[] subject;
  private final List<byte[]> parts = new ArrayList<>();
  private int partBytes;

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
    return partBytes;
  }

  /** False if the batch has to come again once what is in flight is applied. */
  boolean take(Message publish, long now, Answers answers) {
    try {
      if (!store(publish, now)) {
        return false;
      }
      stream.ingest().answer(publish, stream.lastGiven(), null, answers);
    } catch (ApiException refusal) {
      dropParts();
      stream.ingest().answer(publish, 0, refusal.error(), answers);
    }
    stream.count();
    return true;
  }

  private boolean store(Message publish, long now) {
    // As in a restore, nobody checks what the schedules among the messages will read.
    ReadLimit.in(HeaderBlock.of(publish))
        .ifPresent(limit -> new Reads(limit).require(List.of(">"), stream.config()));
    ErrorCode.STREAM_FAILED.when(!stream.lifecycle().isStandby(), "stream is not on standby");
    StandbyBatch.refuse(publish.payloadLength() <= Integer.BYTES, "it is cut off");
    ByteBuffer in =
        ByteBuffer.wrap(publish.buffer(), publish.payloadOffset(), publish.payloadLength());
    byte part = in.get();
    int checksum = in.getInt();
    StandbyBatch.refuse(part < WHOLE || part > MIDDLE_PART, "its kind is unknown");
    if (part == WHOLE || part == FIRST_PART) {
      dropParts();
    } else { // a former leader may have got the first part
      ErrorCode.STREAM_WRONG_LAST_SEQUENCE.when(parts.isEmpty(), stream.lastGiven());
    }
    StandbyBatch.refuse(partBytes + (long) in.remaining() > MAX_BYTES, "it is too large");
    if (part == FIRST_PART || part == MIDDLE_PART) {
      stream.heap().require(in.remaining());
      partBytes += in.remaining();
      parts.add(Arrays.copyOfRange(in.array(), in.position(), in.limit()));
      return true;
    }
    if (part == LAST_PART) {
      ByteBuffer whole = ByteBuffer.allocate(partBytes + in.remaining());
      parts.forEach(whole::put);
      in = whole.put(in).flip();
    }
    boolean isStored = store(StandbyBatch.read(in, checksum), now);
    if (isStored) {
      dropParts();
    }
    return isStored;
  }

  private void dropParts() {
    parts.clear();
    partBytes = 0;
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
