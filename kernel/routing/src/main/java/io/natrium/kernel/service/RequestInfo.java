package io.natrium.kernel.service;

import static io.natrium.kernel.subject.WellKnownSubjects.JS_ACK;
import static io.natrium.kernel.subject.WellKnownSubjects.JS_PULL;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.spi.account.ReadLimit;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.Arrays;

/** The header {@code Nats-Request-Info}, which only servers set. Thread: any. */
final class RequestInfo {

  private static final String NAME = "Nats-Request-Info";
  private static final String ACCOUNT = "\"acc\":";
  private static final String SERVICE = ",\"svc\":";
  private static final String SERVER = ",\"server\":";

  private static final byte[] FAST_BATCH = ".$FI".getBytes(US_ASCII);
  private static final int FAST_BATCH_TOKENS = 5;
  private static final byte[] NEXT = "+NXT".getBytes(US_ASCII);

  private RequestInfo() {}

  /**
   * Whether JetStream needs the reply subject that an import replaces: it numbers the messages of a
   * fast batch, and a pull request ends when nobody is subscribed to it.
   *
   * @param subject of the request in the account of the service
   */
  static boolean needsReply(byte[] subject, Message request) {
    byte[] bytes = request.buffer();
    int length = request.replyLength();
    int suffix = Math.min(length, FAST_BATCH.length);
    return length > 0
        && (begins(bytes, request.replyOffset() + length - suffix, suffix, FAST_BATCH)
            || begins(subject, 0, subject.length, JS_PULL)
            || begins(subject, 0, subject.length, JS_ACK)
                && begins(bytes, request.payloadOffset(), request.payloadLength(), NEXT));
  }

  /** The length of INBOX in {@code INBOX.ID.FLOW.GAP.SEQUENCE.OPERATION.$FI}; else 0. */
  static int inboxOfFastBatch(byte[] reply) {
    int at = reply.length - FAST_BATCH.length;
    if (at <= 0 || !begins(reply, at, FAST_BATCH.length, FAST_BATCH)) {
      return 0;
    }
    for (int dots = 0; at > 0 && dots < FAST_BATCH_TOKENS; ) {
      dots += reply[--at] == '.' ? 1 : 0;
    }
    return at;
  }

  private static boolean begins(byte[] bytes, int from, int length, byte[] start) {
    return length >= start.length
        && Arrays.equals(bytes, from, from + start.length, start, 0, start.length);
  }

  /** Adds the requester's reply subject to a description. */
  static String withReply(String info, String reply) {
    String start = info.length() > 2 ? info.substring(0, info.length() - 1) + ',' : "{";
    return start + "\"reply\":" + new JsonOut().value(reply).text() + '}';
  }

  /** Tells JetStream at another server that this one has applied the requester's read limit. */
  static String withReadLimits(String info) {
    String start = info.length() > 2 ? info.substring(0, info.length() - 1) + ',' : "{";
    return start + '"' + ReadLimit.APPLIED + "\":true}";
  }

  static byte[] set(Message message, String value) {
    return set(HeaderBlock.of(message), value);
  }

  static byte[] set(String block, String value) {
    return HeaderBlock.with(block, NAME, value);
  }

  /**
   * The header of a message with the last account that it passed, or null.
   *
   * @param server description with the server to add from here on, null for none
   */
  static String through(Message message, String account, String server) {
    String value =
        message.headerLength() == 0 ? null : HeaderBlock.value(HeaderBlock.of(message), NAME);
    if (value == null || !value.endsWith("}")) {
      return value;
    }
    String info = withService(value, account);
    int tail = server == null ? -1 : server.indexOf(SERVER);
    return tail < 0 || info.contains(SERVER)
        ? info
        : info.substring(0, info.length() - 1) + server.substring(tail);
  }

  /** Replaces the service of the description, or adds it behind the account. */
  private static String withService(String info, String account) {
    String service = SERVICE + new JsonOut().value(account).text();
    int start = info.indexOf(SERVICE);
    if (start >= 0) {
      return info.substring(0, start) + service + info.substring(endOfText(info, start, SERVICE));
    }
    start = info.indexOf(ACCOUNT);
    if (start < 0) {
      return info;
    }
    int end = endOfText(info, start, ACCOUNT);
    return info.substring(0, end) + service + info.substring(end);
  }

  /** The end of the text behind a key. Quotes in a text are escaped, so no key is part of one. */
  private static int endOfText(String info, int start, String key) {
    int at = start + key.length() + 1;
    while (at < info.length() && info.charAt(at) != '"') {
      at += info.charAt(at) == '\\' ? 2 : 1;
    }
    return Math.min(info.length(), at + 1);
  }
}
