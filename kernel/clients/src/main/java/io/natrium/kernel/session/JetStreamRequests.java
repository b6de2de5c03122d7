package io.natrium.kernel.session;

import io.natrium.kernel.interest.ImportTarget;
import io.natrium.kernel.interest.MatchResult;
import io.natrium.kernel.interest.PubAckMarkers;
import io.natrium.kernel.subject.WellKnownSubjects;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Tells the refused messages that JetStream would have answered from those for a service, whose
 * requester would take a JetStream error for the response. Thread: the session's loop.
 */
@NullMarked
final class JetStreamRequests {

  /** These also give away a stream of nats-server, which has no marker. */
  private static final Pattern HEADERS =
      Pattern.compile("\r\nNats-(Batch-Id:|Expected-)", Pattern.CASE_INSENSITIVE);

  private JetStreamRequests() {}

  static boolean isForJetStream(Session session, Message message) {
    String subject = message.subject();
    if (WellKnownSubjects.JS_OR_BUCKET.matcher(subject).lookingAt()
        || (message.headerLength() > 0 && HEADERS.matcher(HeaderBlock.of(message)).find())) {
      return true;
    }
    if (message.replyLength() == 0) {
      return false;
    }
    MatchResult match =
        session.match(message.buffer(), message.subjectOffset(), message.subjectLength());
    return importsStream(match, message)
        || PubAckMarkers.hasStream(session.account().index(), subject);
  }

  static boolean importsStream(MatchResult match, Message message) {
    for (MatchResult.Target target : match.plain()) {
      ImportTarget service = target.entry().importTarget();
      if (service != null && service.leadsToStream(message.subject())) {
        return true;
      }
    }
    return false;
  }
}
