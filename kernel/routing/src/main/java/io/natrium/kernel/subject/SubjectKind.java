package io.natrium.kernel.subject;

import static io.natrium.kernel.subject.WellKnownSubjects.JS;
import static io.natrium.kernel.subject.WellKnownSubjects.JS_ACK;
import static io.natrium.kernel.subject.WellKnownSubjects.JS_API;
import static io.natrium.kernel.subject.WellKnownSubjects.JS_EVENT;
import static io.natrium.kernel.subject.WellKnownSubjects.JS_FLOW_CONTROL;
import static io.natrium.kernel.subject.WellKnownSubjects.JS_RAFT;
import static io.natrium.kernel.subject.WellKnownSubjects.JS_REPLICATION;
import static io.natrium.kernel.subject.WellKnownSubjects.JS_SNAPSHOT;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.spi.subject.Subjects;
import java.util.Arrays;

/** What a message makes a server do because of its subject. Allocates nothing; any thread. */
public enum SubjectKind {
  /** Nothing but to route and perhaps store it. */
  ORDINARY,
  /** A request to the JetStream API of any domain, to the system API, or to replication. */
  REQUEST,
  /** The acknowledgement of a delivery, or a step of a backup or restore. */
  ACK,
  /** The answer to flow control, or an advisory. JetStream sends both itself. */
  NOTICE;

  private static final byte[] API = ".API.".getBytes(US_ASCII);
  private static final byte[] KEY_VALUE = ".API.$KV.".getBytes(US_ASCII);
  private static final byte[] OBJECTS = ".API.$OBJ.".getBytes(US_ASCII);
  private static final byte[] SYSTEM_REQUEST = "$SYS.REQ.".getBytes(US_ASCII);
  private static final byte[] SYSTEM_DEBUG = "$SYS.DEBUG.".getBytes(US_ASCII);
  private static final byte[] CLAIMS_UPDATE = "$SYS.ACCOUNT.*.CLAIMS.UPDATE".getBytes(US_ASCII);
  private static final byte[] GATEWAY_REPLY = "_GR_.".getBytes(US_ASCII);
  private static final byte[] OLD_GATEWAY_REPLY = "$GR.".getBytes(US_ASCII);
  private static final int GATEWAY_PREFIX = "_GR_.CLUSTR.SERVER.".length();
  private static final int OLD_GATEWAY_PREFIX = "$GR.HASH.".length();

  /** The kind of a subject, also behind the prefixes of gateways, which other servers take off. */
  public static SubjectKind of(byte[] bytes, int offset, int length) {
    int end = offset + length;
    int start = behindPrefixes(bytes, offset, end);
    return start < end && bytes[start] == '$' ? ofReserved(bytes, start, end) : ORDINARY;
  }

  private static SubjectKind ofReserved(byte[] bytes, int start, int end) {
    if (begins(bytes, start, end, JS)) {
      return ofJetStream(bytes, start, end);
    }
    return begins(bytes, start, end, SYSTEM_REQUEST)
            || begins(bytes, start, end, SYSTEM_DEBUG)
            || begins(bytes, start, end, JS_REPLICATION)
            || begins(bytes, start, end, JS_RAFT)
            || Subjects.matches(CLAIMS_UPDATE, bytes, start, end - start)
        ? REQUEST
        : ORDINARY;
  }

  private static SubjectKind ofJetStream(byte[] bytes, int start, int end) {
    if (begins(bytes, start, end, JS_ACK) || begins(bytes, start, end, JS_SNAPSHOT)) {
      return ACK;
    }
    if (begins(bytes, start, end, JS_FLOW_CONTROL) || begins(bytes, start, end, JS_EVENT)) {
      return NOTICE;
    }
    int domainEnd = Subjects.tokenEnd(bytes, start + JS.length, end);
    return begins(bytes, start, end, JS_API)
            || (begins(bytes, domainEnd, end, API)
                && !begins(bytes, domainEnd, end, KEY_VALUE)
                && !begins(bytes, domainEnd, end, OBJECTS))
        ? REQUEST
        : ORDINARY;
  }

  /** Where a subject starts without its gateway prefixes; at or behind its end if that is all. */
  static int behindPrefixes(byte[] bytes, int offset, int end) {
    int start = offset;
    while (true) {
      if (begins(bytes, start, end, GATEWAY_REPLY)) {
        start += GATEWAY_PREFIX;
      } else if (begins(bytes, start, end, OLD_GATEWAY_REPLY)) {
        start += OLD_GATEWAY_PREFIX;
      } else {
        return start;
      }
    }
  }

  /** Most subjects differ from a prefix in the second byte, also inboxes and those of buckets. */
  static boolean begins(byte[] bytes, int start, int end, byte[] prefix) {
    return end - start > prefix.length
        && bytes[start + 1] == prefix[1]
        && Arrays.equals(bytes, start, start + prefix.length, prefix, 0, prefix.length);
  }
}
