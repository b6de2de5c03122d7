package io.natrium.kernel.route;

import io.natrium.kernel.account.Traffic;
import io.natrium.kernel.interest.MatchResult.Target;
import io.natrium.kernel.subject.Origin;
import io.natrium.spi.session.Message;
import io.natrium.spi.wire.Quoted;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps messages from the receivers that their {@link Origin} does not reach. Thread: any. */
record OriginGuard(Traffic traffic) {

  private static final Logger LOG = LoggerFactory.getLogger(OriginGuard.class);

  /** True if a message is dropped for its subject, or for the one that a stream import gives it. */
  boolean stops(Publication publication, Target target) {
    if (publication.exceedsOrigin()) {
      Message message = publication.message();
      warn(message.buffer(), message.subjectOffset(), message.subjectLength());
      return true;
    }
    byte[] imported = target.subject();
    if (imported != null && !publication.origin().reaches(imported, 0, imported.length)) {
      warn(imported, 0, imported.length);
      return true;
    }
    return false;
  }

  private void warn(byte[] subject, int offset, int length) {
    if (traffic.mayWarnOfDrop()) {
      LOG.warn(
          "Dropped a message to {}: a reply, delivery or copy cannot be a request to the server",
          Quoted.of(subject, offset, length));
    }
  }
}
