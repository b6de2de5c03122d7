package io.natrium.kernel.link;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.kernel.interest.SubscriptionEntry;
import io.natrium.kernel.permission.PublishGuard;
import io.natrium.kernel.session.Session;
import io.natrium.kernel.subject.Origin;
import io.natrium.kernel.trace.TraceRequest;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import io.natrium.spi.wire.Quoted;
import java.util.Arrays;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Judges the messages of a leaf node whose user may not publish everything (LEAF-17).
 *
 * <p>The protocol needs two things beyond the permissions: replies of imported services, and the
 * subjects that the messages of a stream show. Such a message reaches only the subscriptions that
 * {@link #receivers} accepts. Owned by the loop of the connection.
 */
final class LeafGuard {

  private static final Logger LOG = LoggerFactory.getLogger(LeafGuard.class);
  private static final int KEPT = 1 << 9;
  private static final byte[] SERVICE_REPLY = "_R_.".getBytes(US_ASCII);
  private static final byte[] GATEWAY_REPLY = "_GR_.".getBytes(US_ASCII);

  private final Session session;
  private final PublishGuard permissions;
  private final boolean checksStreamSubjects;
  private final Predicate<SubscriptionEntry> limited = this::reaches;
  private int verdict;
  private boolean warned;

  /** Begins with the shown subject if the user may not publish to it; else its length is 0. */
  private byte[] shown = {};

  private int shownLength;

  LeafGuard(Session session, boolean checksStreamSubjects) {
    this.session = session;
    this.permissions = session.authorization().guard();
    this.checksStreamSubjects = checksStreamSubjects;
  }

  PublishGuard permissions() {
    return permissions;
  }

  /** False if the other server is at fault. A reply over gateways counts without its prefix. */
  boolean mayPublish(Message message) {
    byte[] buffer = message.buffer();
    int end = message.subjectOffset() + message.subjectLength();
    int start = behindPrefixes(buffer, message.subjectOffset(), end);
    verdict = permissions.judge(buffer, start, end - start);
    return !passesAsReply() || begins(buffer, start, end, SERVICE_REPLY);
  }

  private boolean passesAsReply() {
    return verdict == PublishGuard.DENIED;
  }

  /** The origin of the message that was judged last. */
  Origin origin(Message message) {
    return verdict == PublishGuard.ALLOWED
        ? Origin.ofPeer(message)
        : Origin.ofResponse(message.buffer(), message.subjectOffset(), message.subjectLength());
  }

  /**
   * False if the message is dropped, after {@link #mayPublish}. A leaf node holds back replies
   * without a permission by itself, unless its user has {@code allow_responses}, which it does not
   * learn.
   */
  boolean passes(Message message) {
    return (!passesAsReply() || permissions.permits() != null)
        && mayTrace(message)
        && mayShow(message);
  }

  private boolean mayShow(Message message) {
    byte[] buffer = message.buffer();
    int end = message.replyOffset() + message.replyLength();
    int start = behindPrefixes(buffer, message.replyOffset(), end);
    int shownOffset = StreamDelivery.separator(buffer, start, end) + 1;
    shownLength = end - shownOffset;
    boolean permitted = shownOffset == 0 || permissions.allows(buffer, shownOffset, shownLength);
    if (permitted) {
      shownLength = 0;
    } else {
      shown = shown.length < shownLength || shown.length > KEPT ? new byte[shownLength] : shown;
      System.arraycopy(buffer, shownOffset, shown, 0, shownLength);
    }
    if (permitted || !checksStreamSubjects) {
      return true;
    }
    if (!warned) {
      warned = true;
      LOG.warn(
          "{} - check_stream_subjects drops messages: the user may not publish to {}",
          session.label(),
          Quoted.of(buffer, shownOffset, shownLength));
    }
    return false;
  }

  /** The server publishes a trace for the other server, so its permissions apply. */
  private boolean mayTrace(Message message) {
    byte[] buffer = message.buffer();
    int start = message.headerOffset();
    int length = message.headerLength();
    if (length == 0
        || TraceRequest.glance(buffer, start, length) != TraceRequest.Glance.DESTINATION) {
      return true;
    }
    TraceRequest request = TraceRequest.in(buffer, start, length);
    if (request == null || request.external()) {
      return true;
    }
    byte[] destination = request.destination().getBytes(UTF_8);
    return !Subjects.isValidLiteral(destination, 0, destination.length)
        || permissions.allows(destination, 0, destination.length);
  }

  /** Who may get the message that was judged last; null for all subscribers. */
  Predicate<SubscriptionEntry> receivers() {
    return passesAsReply() || shownLength > 0 ? limited : null;
  }

  /** A subscriber of the shown subject would take the message for one that was published there. */
  private boolean reaches(SubscriptionEntry entry) {
    byte[] subject = entry.subjectBytes();
    boolean awaitsReplies =
        begins(subject, 0, subject.length, SERVICE_REPLY)
            || begins(subject, 0, subject.length, GATEWAY_REPLY);
    return (awaitsReplies || !passesAsReply())
        && (shownLength == 0 || !Subjects.matches(subject, shown, 0, shownLength));
  }

  /** Each further server may take one gateway prefix off. */
  private static int behindPrefixes(byte[] buffer, int from, int end) {
    int start = from;
    while (ReplyPrefix.begins(buffer, start, end - start)) {
      start += ReplyPrefix.LENGTH;
    }
    return start;
  }

  private static boolean begins(byte[] buffer, int start, int end, byte[] prefix) {
    return Arrays.mismatch(buffer, start, end, prefix, 0, prefix.length) == prefix.length;
  }
}
