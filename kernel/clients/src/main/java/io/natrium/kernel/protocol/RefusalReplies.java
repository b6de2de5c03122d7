package io.natrium.kernel.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.kernel.interest.MatchResult;
import io.natrium.kernel.interest.SubscriptionEntry;
import io.natrium.kernel.session.Session;
import io.natrium.kernel.subject.WellKnownSubjects;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Answers the requests of one client that an interceptor or a limiter has refused. A reply is
 * written to the client's own subscriptions and never routed, because the client chose its subject.
 * Owned by the loop.
 */
final class RefusalReplies {

  private static final int CODE = 400;
  private static final int ERR_CODE = 19002;
  private static final String ACK = new String(WellKnownSubjects.JS_ACK, US_ASCII);
  private static final String BATCH_ID = "Nats-Batch-Id";

  /** Requests for stored messages, under any prefix; clients take a body for such a message. */
  private static final Pattern READ = Pattern.compile("\\.(CONSUMER\\.MSG\\.NEXT|DIRECT\\.GET)\\.");

  /** The reply subject of a message that neither begins nor ends its fast batch. */
  private static final Pattern WITHIN_FAST_BATCH = Pattern.compile("\\.(\\d{1,18})\\.1\\.\\$FI$");

  private static final Pattern NUMBER = Pattern.compile("\\d{1,18}");

  /** A refused message of an atomic batch that asked for no reply. */
  private record Gap(String batch, long sequence, String reason) {}

  private final Session session;
  private final ConnectOptions options;
  private Gap gap;

  RefusalReplies(Session session, ConnectOptions options) {
    this.session = session;
    this.options = options;
  }

  /** Replies to a refused message; false if the client would not get, or understand, a reply. */
  boolean answer(Message refused, String reason) {
    if (refused.replyLength() == 0) {
      String block = HeaderBlock.of(refused);
      String batch = HeaderBlock.value(block, BATCH_ID);
      if (batch != null && (gap == null || !gap.batch().equals(batch))) {
        gap = new Gap(batch, sequenceIn(block), reason);
      }
      return false;
    }
    if (refused.subject().startsWith(ACK)) {
      return false; // any reply would confirm the acknowledgement
    }
    // The Java client drops its connection at a header that is not ASCII.
    String plain = new String(reason.getBytes(US_ASCII), US_ASCII);
    if (READ.matcher(refused.subject()).find()) {
      return options.headers && reply(refused, "NATS/1.0 403 " + plain + "\r\n\r\n", new byte[0]);
    }
    // Only a stream's own server knows that it takes the subject, so one reply serves both kinds.
    String headers =
        "NATS/1.0\r\nNats-Service-Error: "
            + plain
            + "\r\nNats-Service-Error-Code: "
            + CODE
            + "\r\n\r\n";
    return reply(refused, options.headers ? headers : "", error(refused, reason));
  }

  /**
   * Replies to the next request of an atomic batch that has lost a message, which its stream would
   * only call incomplete; false for any other message.
   */
  boolean answerForBatch(Message message) {
    if (!watches(message)) {
      return false;
    }
    Gap last = gap;
    String block = HeaderBlock.of(message);
    boolean follows =
        last.batch().equals(HeaderBlock.value(block, BATCH_ID))
            && sequenceIn(block) > last.sequence();
    if (follows && message.replyLength() == 0) {
      return false;
    }
    gap = null;
    return follows && answer(message, last.reason());
  }

  /** Whether {@link #answerForBatch} must see a message. */
  boolean watches(Message message) {
    return gap != null && message.headerLength() > 0;
  }

  private static long sequenceIn(String block) {
    String text = HeaderBlock.value(block, "Nats-Batch-Sequence");
    return text != null && NUMBER.matcher(text).matches() ? Long.parseLong(text) : 0;
  }

  private static byte[] error(Message refused, String reason) {
    JsonOut out = new JsonOut().beginObject();
    Matcher fast = WITHIN_FAST_BATCH.matcher(refused.reply());
    if (fast.find()) {
      out.name("type").value("err").name("seq").value(Long.parseLong(fast.group(1)));
    }
    out.name("error").beginObject().name("code").value(CODE).name("err_code").value(ERR_CODE);
    return out.name("description").value(reason).endObject().endObject().bytes();
  }

  private boolean reply(Message request, String block, byte[] body) {
    // Latin-1 keeps every byte, and so the sizes right.
    String subject =
        new String(request.buffer(), request.replyOffset(), request.replyLength(), ISO_8859_1);
    String head = (block.isEmpty() ? "MSG " : "HMSG ") + subject + ' ';
    String sizes =
        (block.isEmpty() ? " " : " " + block.length() + ' ') + (block.length() + body.length);
    String tail = sizes + "\r\n" + block + new String(body, ISO_8859_1) + "\r\n";
    boolean isSent = false;
    for (MatchResult.Target target :
        session.match(request.buffer(), request.replyOffset(), request.replyLength()).plain()) {
      SubscriptionEntry inbox = target.entry();
      if (inbox.outbound() == session.outbound() && inbox.isWire() && !inbox.isShadow()) {
        session.send((head + new String(inbox.sid(), ISO_8859_1) + tail).getBytes(ISO_8859_1));
        if (inbox.most() > 0) { // the client counts the reply towards the subscription's end
          session.unsubscribe(inbox, inbox.most() - 1);
        }
        isSent = true;
      }
    }
    return isSent;
  }
}
