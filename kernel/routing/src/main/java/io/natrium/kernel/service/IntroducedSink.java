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

  /**
   * A header block with the headers that describe a publisher.
   *
   * @param isImported whether the request comes from another account, and so has its info already
   */
  public static byte[] headers(String block, Publisher publisher, boolean isImported) {
    String info = isImported ? null : publisher.requestInfo(true, false);
    String described = info == null ? block : new String(RequestInfo.set(block, info), ISO_8859_1);
    Actor actor = Objects.requireNonNullElse(publisher.actor(), Actor.SERVER);
    return HeaderBlock.with(described, Actor.HEADER, actor.json());
  }

  @Override
  protected boolean cross(FanOut via, Publisher publisher, Message message, Publication room) {
    if (via.trace() != null && via.trace().only()) {
      return true;
    }
    if (publisher.actor() == null && message.headerLength() == 0) {
      sink.onMessage(message);
    } else {
      boolean isImported = via.outer() != null;
      byte[] headers = isImported || message.headerLength() > 0 ? null : publisher.introduction();
      if (headers == null) {
        headers = headers(HeaderBlock.of(message), publisher, isImported);
      }
      byte[] reply = message.replyLength() == 0 ? new byte[0] : message.reply().getBytes(UTF_8);
      room.compose(message.subject().getBytes(UTF_8), reply, headers, message);
      sink.onMessage(room.message());
    }
    sink.onBatchEnd();
    return true;
  }
}
