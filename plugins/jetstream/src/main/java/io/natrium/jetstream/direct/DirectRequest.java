package io.natrium.jetstream.direct;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.JsonFields;
import io.natrium.jetstream.objects.VersionGets;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * What a direct get asks for. Zero, empty text and no time stand for nothing.
 *
 * @param sequence the message, or the one to begin with
 * @param lastOf subject whose last message it is
 * @param nextOf subject whose next message it is
 * @param since time to begin with
 * @param multiLast subjects of each of which the last message is wanted
 * @param upToSequence last message that may be among those
 * @param upToTime likewise by time
 * @param batch how many messages at most
 * @param maxBytes how many bytes at most
 * @param noHeaders whether payloads are enough
 */
record DirectRequest(
    long sequence,
    String lastOf,
    String nextOf,
    Optional<Instant> since,
    List<String> multiLast,
    long upToSequence,
    Optional<Instant> upToTime,
    int batch,
    int maxBytes,
    boolean noHeaders) {

  private static final Optional<Instant> ANY_TIME = Optional.empty();

  private static final byte[] SEQUENCE = "{\"seq\":".getBytes(UTF_8);
  private static final int MOST_DIGITS = 18;

  /** The sequence of a request that is just <code>{"seq":123}</code>, else 0. */
  static long sequenceAlone(Message message) {
    byte[] bytes = message.buffer();
    int from = message.payloadOffset() + SEQUENCE.length;
    int end = message.payloadOffset() + message.payloadLength() - 1;
    if (end <= from
        || end - from > MOST_DIGITS
        || bytes[from] == '0'
        || bytes[end] != '}'
        || !Arrays.equals(bytes, message.payloadOffset(), from, SEQUENCE, 0, SEQUENCE.length)) {
      return 0;
    }
    long sequence = 0;
    for (int at = from; at < end; at++) {
      if (bytes[at] < '0' || bytes[at] > '9') {
        return 0;
      }
      sequence = sequence * 10 + bytes[at] - '0';
    }
    return sequence;
  }

  /** Reads a request; throws a JsonException if it is none. */
  static DirectRequest read(Message message) {
    int from = message.payloadOffset();
    String text = new String(message.buffer(), from, message.payloadLength(), UTF_8);
    JsonFields fields = new JsonFields(JsonObject.read(text));
    return new DirectRequest(
        fields.unsigned("seq"),
        fields.text("last_by_subj"),
        fields.text("next_by_subj"),
        fields.time("start_time"),
        fields.texts("multi_last"),
        fields.unsigned("up_to_seq"),
        fields.time("up_to_time"),
        fields.integer("batch"),
        fields.integer("max_bytes"),
        fields.flag("no_hdr"));
  }

  /** A request for the last message of a subject. */
  static DirectRequest lastOf(String subject, boolean withoutHeaders) {
    return new DirectRequest(
        0, subject, "", ANY_TIME, List.of(), 0, ANY_TIME, 0, 0, withoutHeaders);
  }

  /** True if it does not say what it wants. */
  boolean isEmpty() {
    return sequence == 0
        && lastOf.isEmpty()
        && nextOf.isEmpty()
        && since.isEmpty()
        && multiLast.isEmpty();
  }

  /** True if it says things that exclude each other. */
  boolean isContradictory() {
    boolean last = !lastOf.isEmpty();
    boolean multi = !multiLast.isEmpty();
    return sequence > 0 && (last || since.isPresent())
        || last && (since.isPresent() || !nextOf.isEmpty() || batch > 0 || multi)
        || !nextOf.isEmpty() && multi
        || upToSequence > 0 && upToTime.isPresent();
  }

  /** Whether its cost depends on the size of the stream. */
  boolean searches() {
    return batch > 0
        || !multiLast.isEmpty()
        || !nextOf.isEmpty()
        || !lastOf.isEmpty() && !Subjects.isValidLiteral(lastOf);
  }

  /** The filters that cover all it can be answered with; none for one message by its position. */
  List<String> subjectsRead() {
    if (!lastOf.isEmpty()) {
      return VersionGets.subjectsRead(lastOf);
    }
    if (!multiLast.isEmpty()) {
      return multiLast;
    }
    return nextOf.isEmpty() && batch == 0 ? List.of() : List.of(nextOf);
  }
}
