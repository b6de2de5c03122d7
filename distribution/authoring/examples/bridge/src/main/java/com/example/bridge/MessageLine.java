package com.example.bridge;

import io.natrium.spi.session.Message;
import java.nio.ByteBuffer;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The control line of a message, as the kernel writes it behind {@code MSG account}, {@code HMSG
 * account} or {@code LMSG origin account}.
 */
record MessageLine(
    @Nullable String origin,
    String account,
    String subject,
    String reply,
    List<byte[]> queues,
    int headerSize,
    int size) {

  static MessageLine parse(String verb, Deque<String> words, int maxPayload) {
    int size = Integer.parseInt(words.removeLast());
    int headerSize = verb.equals("MSG") ? 0 : Integer.parseInt(words.removeLast());
    if (headerSize < 0 || headerSize > size || size > maxPayload) {
      throw new IllegalArgumentException(
          "a message of " + size + " bytes is malformed or above max_payload");
    }
    String origin = verb.equals("LMSG") ? words.pop() : null;
    String account = words.pop();
    String subject = words.pop();
    // A single word is the reply subject, even if it looks like a mark.
    boolean hasReply = words.size() == 1 || "+".equals(words.poll());
    String reply = hasReply ? words.pop() : "";
    return new MessageLine(
        origin,
        account,
        subject,
        reply,
        words.stream().map(Link::bytes).toList(),
        headerSize,
        size);
  }

  Message with(byte[] body) {
    int names = subject.length() + reply.length();
    byte[] all =
        ByteBuffer.allocate(names + size).put(Link.bytes(subject + reply)).put(body).array();
    return new Message()
        .wrap(all)
        .subject(0, subject.length())
        .reply(subject.length(), reply.length())
        .headers(names, headerSize)
        .payload(names + headerSize, size - headerSize);
  }
}
