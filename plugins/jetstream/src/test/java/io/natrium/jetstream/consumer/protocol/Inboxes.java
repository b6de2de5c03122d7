package io.natrium.jetstream.consumer.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The clients of a consumer: what each subject got, as text. */
public final class Inboxes implements Outlet {

  /** A message as a client gets it. */
  public record Got(String subject, String reply, String headers, String payload) {

    /** The numbers of the reply subject: deliveries, sequence, number, time, pending. */
    public long[] numbers() {
      String[] tokens = reply.split("\\.");
      long[] numbers = new long[5];
      for (int i = 0; i < numbers.length; i++) {
        numbers[i] = Long.parseLong(tokens[tokens.length - numbers.length + i]);
      }
      return numbers;
    }

    /** The reply subject without the leading zeros of its mark. */
    public String plainReply() {
      return reply.replaceAll("\\.0+(?=\\d)", ".");
    }

    /** The status without the version, or the payload. */
    public String text() {
      return headers.startsWith("NATS/1.0 ")
          ? headers.substring(9).strip().replace("\r\n", " | ")
          : payload;
    }
  }

  private final Map<String, List<Got>> inboxes = new HashMap<>();

  /** Subscribes to a subject. */
  public void open(String subject) {
    inboxes.put(subject, new ArrayList<>());
  }

  public void close(String subject) {
    inboxes.remove(subject);
  }

  /** What came since the last call. */
  public List<Got> take(String subject) {
    List<Got> got = List.copyOf(inboxes.get(subject));
    inboxes.get(subject).clear();
    return got;
  }

  /** Statuses and payloads that came since the last call. */
  public List<String> texts(String subject) {
    return take(subject).stream().map(Got::text).toList();
  }

  @Override
  public boolean send(byte[] to, Message message, byte[] reply, int replyLength) {
    List<Got> inbox = inboxes.get(new String(to, UTF_8));
    if (inbox == null) {
      return false;
    }
    inbox.add(
        new Got(
            message.subject(),
            new String(reply, 0, replyLength, UTF_8),
            HeaderBlock.of(message),
            new String(message.payload(), UTF_8)));
    return true;
  }

  @Override
  public boolean publish(String stream, Message message) {
    List<Got> inbox = inboxes.get(stream);
    if (inbox != null) {
      inbox.add(
          new Got(
              message.subject(),
              message.reply(),
              HeaderBlock.of(message),
              new String(message.payload(), UTF_8)));
    }
    return inbox != null;
  }

  /** Whether large messages may be sent. */
  public boolean hasRoom = true;

  @Override
  public boolean hasRoomToSend(long bytes) {
    return hasRoom;
  }

  /** The inboxes behind a link with a backlog. */
  public final Set<String> congested = new HashSet<>();

  @Override
  public boolean isCongested(byte[] subject) {
    return congested.contains(new String(subject, UTF_8));
  }

  @Override
  public boolean hasInterest(byte[] subject) {
    return inboxes.containsKey(new String(subject, UTF_8));
  }
}
