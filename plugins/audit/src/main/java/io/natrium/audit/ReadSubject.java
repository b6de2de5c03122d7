package io.natrium.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the stream that a subject of JetStream reads, in place and without allocating. Owner: one
 * thread at a time.
 */
final class ReadSubject {

  /** The ways to read a stream. */
  enum Way {
    GET,
    PULL,
    /** The creation of a consumer, which watches and push consumers need. */
    CONSUMER,
    ACK,
    BACKUP
  }

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Endpoint(byte[] path, Way way) {
    Endpoint(String path, Way way) {
      this(path.getBytes(UTF_8), way);
    }
  }

  private static final List<Endpoint> ENDPOINTS =
      List.of(
          new Endpoint("CONSUMER.MSG.NEXT.", Way.PULL),
          new Endpoint("DIRECT.GET.", Way.GET),
          new Endpoint("STREAM.MSG.GET.", Way.GET),
          new Endpoint("CONSUMER.CREATE.", Way.CONSUMER),
          new Endpoint("CONSUMER.DURABLE.CREATE.", Way.CONSUMER),
          new Endpoint("STREAM.SNAPSHOT.", Way.BACKUP));

  private static final byte[] JS = "$JS.".getBytes(UTF_8);
  private static final byte[] API = "API.".getBytes(UTF_8);
  private static final byte[] ACK = "ACK.".getBytes(UTF_8);

  /** An acknowledgement subject with more tokens has a domain and an account before its stream. */
  private static final int SHORT_ACK_TOKENS = 9;

  /** No stream or domain has a longer name. */
  private static final int MAX_NAME = 255;

  private int domainStart;
  private int domainEnd;
  private int streamStart;
  private int streamEnd;

  /** How a message reads, null if it does not. */
  @Nullable Way read(Message message) {
    byte[] bytes = message.buffer();
    int at = message.subjectOffset();
    int end = at + message.subjectLength();
    if (!begins(bytes, at, end, JS)) {
      return null;
    }
    at += JS.length;
    domainStart = at;
    domainEnd = at;
    if (begins(bytes, at, end, ACK)) {
      at += ACK.length;
      if (Subjects.tokens(bytes, message.subjectOffset(), message.subjectLength())
          > SHORT_ACK_TOKENS) {
        at = tokenEnd(bytes, tokenEnd(bytes, at, end) + 1, end) + 1;
      }
      return streamAt(bytes, at, end) ? Way.ACK : null;
    }
    if (!begins(bytes, at, end, API)) {
      domainEnd = tokenEnd(bytes, at, end);
      at = domainEnd + 1;
      if (domainEnd - domainStart > MAX_NAME || !begins(bytes, at, end, API)) {
        return null;
      }
    }
    at += API.length;
    for (int i = 0; i < ENDPOINTS.size(); i++) {
      Endpoint endpoint = ENDPOINTS.get(i);
      if (begins(bytes, at, end, endpoint.path())) {
        return streamAt(bytes, at + endpoint.path().length, end) ? endpoint.way() : null;
      }
    }
    return null;
  }

  int domainStart() {
    return domainStart;
  }

  int domainEnd() {
    return domainEnd;
  }

  int streamStart() {
    return streamStart;
  }

  int streamEnd() {
    return streamEnd;
  }

  private boolean streamAt(byte[] bytes, int at, int end) {
    streamStart = at;
    streamEnd = tokenEnd(bytes, at, end);
    return streamEnd > at && streamEnd - at <= MAX_NAME;
  }

  private static int tokenEnd(byte[] bytes, int from, int end) {
    int at = from;
    while (at < end && bytes[at] != '.') {
      at++;
    }
    return at;
  }

  private static boolean begins(byte[] bytes, int at, int end, byte[] prefix) {
    return end - at >= prefix.length
        && Arrays.equals(bytes, at, at + prefix.length, prefix, 0, prefix.length);
  }
}
