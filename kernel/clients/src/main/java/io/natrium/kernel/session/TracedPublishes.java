package io.natrium.kernel.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.permission.ReservedSubjects;
import io.natrium.kernel.route.Publication;
import io.natrium.kernel.trace.MessageTrace;
import io.natrium.kernel.trace.TraceRequest;
import io.natrium.spi.account.TraceDestination;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import io.natrium.spi.wire.Quoted;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides which publishes of a client are traced. Owned by the connection's loop. */
final class TracedPublishes {

  private static final Logger LOG = LoggerFactory.getLogger(TracedPublishes.class);
  private static final int ALL = 100;

  private final Session session;

  TracedPublishes(Session session) {
    this.session = session;
  }

  /** A publication to route, a trace, and an error to send; each null for none. */
  record Decision(Publication publication, MessageTrace trace, String error) {

    private static final Decision NOWHERE = new Decision(null, null, null);

    private static Decision untraced(Publication publication) {
      return new Decision(publication, null, null);
    }
  }

  /** True if a message may ask to be traced. */
  boolean mayBeAskedBy(Message message) {
    return untraced(message, 1, 0) == 0;
  }

  /** How many of several messages of one form, from the first on, do not ask to be traced. */
  int untraced(Message message, int times, int stride) {
    if (message.headerLength() == 0) {
      return times;
    }
    int count = 0;
    while (count < times && !mayBeAsked(message, count * stride)) {
      count++;
    }
    return count;
  }

  private boolean mayBeAsked(Message message, int ahead) {
    return switch (TraceRequest.glance(
        message.buffer(), message.headerOffset() + ahead, message.headerLength())) {
      case NOTHING -> false;
      case PARENT ->
          session.account().spec().trace().isPresent() || session.account().hooks().isObserved();
      case DESTINATION -> true;
    };
  }

  Decision decide(Publication publication) {
    Message message = publication.message();
    return decide(publication, message.headerLength() + message.payloadLength());
  }

  private Decision decide(Publication publication, int size) {
    Message message = publication.message();
    Account account = session.account();
    if (account.spec().trace().isEmpty()
        && TraceRequest.glance(message) == TraceRequest.Glance.PARENT) {
      return new Decision(publication, account.hooks().sample(session.peer(), message, size), null);
    }
    TraceRequest request =
        TraceRequest.in(message.buffer(), message.headerOffset(), message.headerLength());
    if (request == null) {
      return Decision.untraced(publication);
    }
    Decision passed = request.only() ? Decision.NOWHERE : Decision.untraced(publication);
    if (!request.originAccount().isEmpty()) {
      LOG.error(
          "{} - Message tracing disabled because of header \"Nats-Trace-Origin-Account\" with"
              + " value=\"{}\"",
          session.label(),
          request.originAccount());
      return request.only() ? passed : disabled(message);
    }
    String destination = request.destination();
    if (request.external()) {
      TraceDestination configured = session.account().spec().trace().orElse(null);
      if (configured == null) {
        return passed;
      }
      if (!isSampled(configured.sampling())) {
        return disabled(message);
      }
      destination = configured.subject();
    }
    byte[] subject = destination.getBytes(UTF_8);
    if (!Subjects.isValidLiteral(subject, 0, subject.length)) {
      LOG.error(
          "{} - Destination \"{}\" is not valid, won't be able to trace events",
          session.label(),
          destination);
      return passed;
    }
    if (!mayPublish(subject)) {
      LOG.error("{} - Publish Violation - Subject {}", session.label(), Quoted.of(destination));
      return new Decision(
          null, null, "Permissions Violation for Publish to " + Quoted.of(destination));
    }
    return new Decision(
        publication,
        new MessageTrace(request, destination, session.peer(), message.subject(), size),
        null);
  }

  /** Keeps other servers that get the message from tracing it. */
  private Decision disabled(Message message) {
    byte[] buffer = message.buffer();
    int subject = message.subjectOffset();
    int reply = message.replyOffset();
    Publication marked = new Publication();
    marked.compose(
        Arrays.copyOfRange(buffer, subject, subject + message.subjectLength()),
        Arrays.copyOfRange(buffer, reply, reply + message.replyLength()),
        HeaderBlock.with(HeaderBlock.of(message), TraceRequest.DESTINATION, TraceRequest.DISABLED),
        message);
    return Decision.untraced(marked);
  }

  private static boolean isSampled(int percentage) {
    return percentage >= ALL || ThreadLocalRandom.current().nextInt(ALL) < percentage;
  }

  private boolean mayPublish(byte[] subject) {
    return !ReservedSubjects.refusesPublish(
            subject, 0, subject.length, session.binding().isInSystem())
        && session.authorization().mayPublish(subject);
  }

  /** Traces the error of a publish of which only the beginning has arrived. */
  void refuse(Publication publication, int size, String error) {
    if (mayBeAskedBy(publication.message())) {
      MessageTrace trace = decide(publication, size).trace();
      if (trace != null) {
        refused(trace, error);
      }
    }
  }

  /** Ends the trace of a message that is refused. */
  void refused(MessageTrace trace, String error) {
    trace.refused(error);
    end(trace);
  }

  /** Publishes the trace of a message that was routed. */
  void end(MessageTrace trace) {
    session.environment().events().traced(trace);
  }
}
