package io.natrium.kernel.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.trace.MessageTrace;
import io.natrium.kernel.trace.TracePeer;
import io.natrium.kernel.trace.TraceRequest;
import io.natrium.spi.account.TraceDestination;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;

/**
 * Finds out which messages of another server are traced here too. Whether their publisher may ask
 * for it was decided where it is connected. Thread: any.
 */
final class LinkTraces {

  private LinkTraces() {}

  /** Begins the trace of a message; null if it is not traced. */
  static MessageTrace begin(Message message, Account account, TracePeer from) {
    TraceRequest.Glance glance = TraceRequest.glance(message);
    if (glance == TraceRequest.Glance.NOTHING || from == null) {
      return null;
    }
    int size = message.headerLength() + message.payloadLength();
    if (glance == TraceRequest.Glance.PARENT && account.spec().trace().isEmpty()) {
      return account.hooks().sample(from, message, size);
    }
    TraceRequest request =
        TraceRequest.in(message.buffer(), message.headerOffset(), message.headerLength());
    if (request == null || !request.originAccount().isEmpty()) {
      return null;
    }
    String destination =
        request.external()
            ? account.spec().trace().map(TraceDestination::subject).orElse("")
            : request.destination();
    byte[] subject = destination.getBytes(UTF_8);
    if (!Subjects.isValidLiteral(subject, 0, subject.length)) {
      return null;
    }
    return new MessageTrace(request, destination, from, message.subject(), size);
  }
}
