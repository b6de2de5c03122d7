package io.natrium.kernel.permission;

import static io.natrium.kernel.subject.WellKnownSubjects.JS;
import static io.natrium.kernel.subject.WellKnownSubjects.JS_RAFT;
import static io.natrium.kernel.subject.WellKnownSubjects.JS_REPLICATION;
import static io.natrium.kernel.subject.WellKnownSubjects.MQTT;
import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Arrays;

/** Subjects that clients may not use, because servers use them among each other. Thread: any. */
public final class ReservedSubjects {

  private static final byte[] GATEWAY_REPLY = "_GR_.".getBytes(US_ASCII);
  private static final byte[] OLD_GATEWAY_REPLY = "$GR.".getBytes(US_ASCII);
  private static final byte[] SERVICE_REPLY = "_R_.".getBytes(US_ASCII);
  private static final byte[] SYSTEM_QUEUE = "_sys_".getBytes(US_ASCII);

  private ReservedSubjects() {}

  /**
   * True if a client may not publish to a subject; {@code system} for one of the system account.
   */
  public static boolean refusesPublish(byte[] bytes, int offset, int length, boolean system) {
    byte first = length == 0 ? 0 : bytes[offset];
    return (first == '_' && startsWith(bytes, offset, length, GATEWAY_REPLY))
        || (first == '$'
            && (startsWith(bytes, offset, length, OLD_GATEWAY_REPLY)
                || startsWith(bytes, offset, length, JS_REPLICATION)
                || (!system && startsWith(bytes, offset, length, JS_RAFT))));
  }

  /** True if a client may not use a reply subject. */
  public static boolean refusesReply(byte[] bytes, int offset, int length) {
    byte first = length == 0 ? 0 : bytes[offset];
    if (first == '$') {
      return startsWith(bytes, offset, length, JS)
          || startsWith(bytes, offset, length, JS_REPLICATION)
          || startsWith(bytes, offset, length, OLD_GATEWAY_REPLY);
    }
    return first == '_'
        && (startsWith(bytes, offset, length, GATEWAY_REPLY)
            || startsWith(bytes, offset, length, SERVICE_REPLY));
  }

  /**
   * True if only a client that may publish everything may use a subject, also as a reply subject.
   * The server passes the wills and messages that MQTT stores there on to any other subject.
   */
  public static boolean needsAllPermissions(byte[] bytes, int offset, int length) {
    return length > 0 && bytes[offset] == '$' && startsWith(bytes, offset, length, MQTT);
  }

  /** True if a client may not join a queue group. */
  public static boolean refusesQueue(byte[] queue) {
    return Arrays.equals(queue, SYSTEM_QUEUE);
  }

  private static boolean startsWith(byte[] bytes, int offset, int length, byte[] prefix) {
    return length > prefix.length
        && Arrays.equals(bytes, offset, offset + prefix.length, prefix, 0, prefix.length);
  }
}
