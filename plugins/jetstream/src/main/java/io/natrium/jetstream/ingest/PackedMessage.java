package io.natrium.jetstream.ingest;

import io.natrium.shared.log.Packed;
import io.natrium.spi.session.Message;
import org.jspecify.annotations.NullMarked;

/** A message with all its parts in a {@link Packed}. Thread: any. */
@NullMarked
public final class PackedMessage {

  private PackedMessage() {}

  public static void write(Message message, Packed to) {
    to.put(message.subjectLength());
    to.put(message.replyLength());
    to.put(message.headerLength());
    to.put(
        message.subjectLength()
            + (long) message.replyLength()
            + message.headerLength()
            + message.payloadLength());
    to.putRaw(message.buffer(), message.subjectOffset(), message.subjectLength());
    to.putRaw(message.buffer(), message.replyOffset(), message.replyLength());
    to.putRaw(message.buffer(), message.headerOffset(), message.headerLength());
    to.putRaw(message.buffer(), message.payloadOffset(), message.payloadLength());
  }

  /**
   * Reads a message into an array of its own.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  public static Message read(Packed from) {
    int subject = from.getCount(Integer.MAX_VALUE);
    int reply = from.getCount(Integer.MAX_VALUE - subject);
    int headers = from.getCount(Integer.MAX_VALUE - subject - reply);
    int payload = subject + reply + headers;
    byte[] all = from.getBlock();
    if (subject == 0 || all.length < payload) {
      throw new IllegalArgumentException("A packed message is incomplete");
    }
    return new Message()
        .wrap(all)
        .subject(0, subject)
        .reply(subject, reply)
        .headers(subject + reply, headers)
        .payload(payload, all.length - payload);
  }
}
