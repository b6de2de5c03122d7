package io.natrium.shared.log;

import io.natrium.spi.session.Message;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * An applier that keeps what it is given: messages by stream and sequence, the rest as text. A
 * message takes the place of the one before with its sequence.
 */
public final class Applied implements RecordLog.Applier {

  public final Map<String, Long> messages = new LinkedHashMap<>();
  final List<String> events = new ArrayList<>();
  final List<String> states = new ArrayList<>();
  public int batches;
  public RecordLog log;

  public static Record message(long stream, long sequence, String subject, String payload) {
    Record record = new Record().set(RecordType.MESSAGE, stream, sequence, 1_000 + sequence);
    Message from =
        Message.of(subject, null, null, payload.getBytes(java.nio.charset.StandardCharsets.UTF_8));
    record
        .message()
        .wrap(from.buffer())
        .subject(from.subjectOffset(), from.subjectLength())
        .payload(from.payloadOffset(), from.payloadLength());
    return record;
  }

  public static String text(Record record) {
    return record.type()
        + " "
        + record.stream()
        + "/"
        + record.sequence()
        + " "
        + record.message().subject()
        + " "
        + new String(record.message().payload(), java.nio.charset.StandardCharsets.UTF_8);
  }

  @Override
  public void restore(Record record, long position) {
    if (record.type() == RecordType.MESSAGE) {
      messages.put(record.stream() + "/" + record.sequence(), position);
    } else {
      events.add("restore " + text(record));
    }
  }

  @Override
  public void apply(Record record, long position) {
    if (record.type() == RecordType.MESSAGE) {
      Long before = messages.put(record.stream() + "/" + record.sequence(), position);
      if (before != null) {
        log.release(before);
      }
    } else {
      events.add(text(record));
    }
  }

  @Override
  public void applied() {
    batches++;
  }

  @Override
  public void rejected(IOException cause, boolean lost) {
    events.add("rejected " + cause.getMessage() + " " + lost);
  }

  @Override
  public void moved(long stream, long sequence, long from, long to) {
    if (!messages.replace(stream + "/" + sequence, from, to)) {
      throw new AssertionError("Moved from elsewhere: " + stream + "/" + sequence);
    }
  }

  @Override
  public void checkpoint() {
    events.add("checkpoint");
  }

  @Override
  public void lost() {
    events.add("lost");
  }
}
