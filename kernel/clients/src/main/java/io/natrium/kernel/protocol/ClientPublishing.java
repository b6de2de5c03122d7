package io.natrium.kernel.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.natrium.kernel.interest.MatchResult;
import io.natrium.kernel.interest.SubscriptionEntry;
import io.natrium.kernel.route.Publication;
import io.natrium.kernel.session.PublishPipeline;
import io.natrium.kernel.session.Session;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.PublishResult;
import io.natrium.spi.subject.Subjects;

/** PUB and HPUB of one client, and what it is told of them. Owned by the loop. */
final class ClientPublishing implements PublishPipeline.Peer {

  private final ClientConnection connection;
  private final Session session;
  private final ConnectOptions options;
  private final ClientTrace trace;
  private final PublishPipeline pipeline;
  private RefusalReplies refusals; // null until the first refusal
  private boolean endRun;

  ClientPublishing(
      ClientConnection connection, Session session, ConnectOptions options, ClientTrace trace) {
    this.connection = connection;
    this.session = session;
    this.options = options;
    this.trace = trace;
    this.pipeline = new PublishPipeline(session, this);
  }

  /** Called once per publish, as soon as its line has arrived. */
  void judgeSubject(byte[] buffer, int offset, int length) {
    if (options.pedantic && !Subjects.isValidLiteral(buffer, offset, length)) {
      session.sendError("Invalid Publish Subject");
    }
  }

  /** The buffer of the next message is used again after it. */
  void endRunAfterThis() {
    endRun = true;
  }

  boolean holdsMessages() {
    return pipeline.holdsMessages();
  }

  void endBatch(boolean active) {
    pipeline.endBatch(active);
  }

  /** Checks and routes a message; gives the receivers if its line may skip the checks next time. */
  MatchResult publish(Publication publication) {
    connection.heard();
    trace.publish(publication.message());
    ForwardedMqtt.mark(publication.message(), 1, 0);
    boolean isAnswered = refusals != null && refusals.answerForBatch(publication.message());
    if (isAnswered) {
      accepted();
    } else if (pipeline.publish(publication) == PublishResult.HELD) {
      connection.suspend();
      connection.parkIfSuspended();
    }
    if (endRun) {
      endRun = false;
      session.endRun();
    }
    boolean checkedAgain = isAnswered || options.verbose || options.pedantic || trace.isOn();
    return checkedAgain ? null : pipeline.receivers();
  }

  @Override
  public void denied(String error) {
    session.sendError(error);
  }

  @Override
  public void refused(Message message, String reason, String error) {
    if (refusals == null) {
      refusals = new RefusalReplies(session, options);
    }
    if (!refusals.answer(message, reason)) {
      denied(error);
    }
  }

  @Override
  public void overQuota(Message message, String reason, String error) {
    refused(message, reason, error);
  }

  @Override
  public void accepted() {
    connection.acknowledge();
  }

  @Override
  public void released() {
    connection.proceed();
  }

  void refuseTooLong(Publication publication, int size) {
    pipeline.refuseTooLong(publication, size);
  }

  /** Routes messages with a known control line; gives their number. May forget the line. */
  int publishAgain(LastPublish line, Publication publication, int times) {
    int stride = line.frameLength();
    int done = 0;
    int untraced = 0; // remembered, so that the headers of each message are searched once
    ForwardedMqtt.mark(publication.message(), times, stride);
    connection.heard();
    // What a receiver inside the server does at once may have the line forgotten on the way.
    while (done < times && line.isKnown() && connection.isReading()) {
      if (!stillHolds(line, publication.message())) {
        line.forget();
        return done;
      }
      if (untraced == 0) {
        untraced = pipeline.untraced(publication.message(), times - done, stride);
      }
      int handled =
          untraced == 0 || (refusals != null && refusals.watches(publication.message()))
              ? 0
              : pipeline.publishAgain(line.match(), publication, untraced, stride);
      if (handled == 0) {
        publish(publication);
        handled = 1;
      }
      done += handled;
      untraced = Math.max(0, untraced - handled);
      publication.advance(handled * stride);
    }
    return done;
  }

  /** True if the line is still valid; updates its receivers. */
  private boolean stillHolds(LastPublish line, Message message) {
    if (!session.holds(line.match())) {
      MatchResult match =
          session.matchLasting(message.buffer(), message.subjectOffset(), message.subjectLength());
      line.match(match);
      return match.rules().length == 0;
    }
    return true;
  }

  /** Answers a request to whose subject nobody is subscribed. */
  @Override
  public void unheard(Message message) {
    SubscriptionEntry inbox =
        message.replyLength() == 0 || !options.noResponders
            ? null
            : session.subscriptionFor(
                message.buffer(), message.replyOffset(), message.replyLength());
    if (inbox == null) {
      return;
    }
    // Latin-1 keeps every byte, also of subjects that are no UTF-8, and so the sizes right.
    int size = 32 + message.subjectLength();
    String frame =
        "HMSG "
            + latin(message.buffer(), message.replyOffset(), message.replyLength())
            + ' '
            + latin(inbox.sid(), 0, inbox.sid().length)
            + ' '
            + size
            + ' '
            + size
            + "\r\nNATS/1.0 503\r\nNats-Subject: "
            + latin(message.buffer(), message.subjectOffset(), message.subjectLength())
            + "\r\n\r\n\r\n";
    session.send(frame.getBytes(ISO_8859_1));
  }

  private static String latin(byte[] bytes, int offset, int length) {
    return new String(bytes, offset, length, ISO_8859_1);
  }
}
