package io.natrium.kernel.service;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.kernel.route.FanOut;
import io.natrium.kernel.route.ImportRoute;
import io.natrium.kernel.route.Publication;
import io.natrium.kernel.route.Publisher;
import io.natrium.spi.audit.Actor;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import java.util.Objects;

/** Hands requests to a service of the server, with a header that tells who asks. */
public final class IntroducedSink extends ImportRoute {

  private final MessageSink sink;

  public IntroducedSink(MessageSink sink) {
    this.sink = sink;
  }

  @Override
  protected boolean cross(FanOut via, Publisher publisher, Message message, Publication room) {
    if (via.trace() != null && via.trace().only()) {
      return true;
    }
    // What comes from another account tells it already.
    String info = via.outer() == null ? publisher.requestInfo(true, false) : null;
    if (publisher.actor() == null && message.headerLength() == 0) {
      sink.onMessage(message);
    } else {
      byte[] reply = message.replyLength() == 0 ? new byte[0] : message.reply().getBytes(UTF_8);
      String block =
          info == null
              ? HeaderBlock.of(message)
              : new String(RequestInfo.set(message, info), ISO_8859_1);
      Actor actor = Objects.requireNonNullElse(publisher.actor(), Actor.SERVER);
      byte[] headers = HeaderBlock.with(block, Actor.HEADER, actor.json());
      room.compose(message.subject().getBytes(UTF_8), reply, headers, message);
      sink.onMessage(room.message());
    }
    sink.onBatchEnd();
    return true;
  }
}
