package io.natrium.tools.migrate.read;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.tools.migrate.api.JetStream;
import io.natrium.tools.migrate.api.Json;
import io.natrium.tools.migrate.api.StoredMessage;
import io.natrium.tools.migrate.client.Inbox;
import io.natrium.tools.migrate.client.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads with batches of direct gets, which any replica may answer. Owner: one thread. */
record DirectPages(JetStream origin, String stream) implements Pages {
  /** What a server adds behind the stored headers, in this order. */
  private static final List<String> ADDED =
      List.of(
          "Nats-Stream: ",
          "Nats-Subject: ",
          "Nats-Sequence: ",
          "Nats-Time-Stamp: ",
          "Nats-Num-Pending: ",
          "Nats-Last-Sequence: ");

  @Override
  public Page after(long sequence, int maxMessages, int maxBytes) {
    List<StoredMessage> page = new ArrayList<>();
    String name = new String(stream.getBytes(UTF_8), ISO_8859_1);
    try (Inbox inbox = origin.client().inbox()) {
      inbox.send(
          origin.subject("DIRECT.GET." + stream),
          0,
          Json.text(
              Map.of(
                  "seq",
                  sequence + 1,
                  "next_by_subj",
                  ">",
                  "batch",
                  maxMessages,
                  "max_bytes",
                  maxBytes)));
      long previous = 0;
      while (page.size() < maxMessages) {
        Reply reply = inbox.take(ANSWER_TIME, each -> each.headers().contains(ADDED.get(0)));
        StoredMessage message = read(reply, name, previous);
        if (message == null) {
          return new Page(page, endsStream(reply, previous));
        }
        page.add(message);
        previous = message.sequence();
      }
    }
    return new Page(page, false);
  }

  /** Whether a reply ends a batch that has arrived whole, and that has left nothing over. */
  private static boolean endsStream(Reply reply, long previous) {
    return reply.status().startsWith("204")
        && reply.headers().contains("\r\nNats-Num-Pending: 0\r\n")
        && reply.headers().contains("\r\nNats-Last-Sequence: " + previous + "\r\n");
  }

  /** Null at the end of the batch, after a lost message, and if a mirror has answered. */
  private static @Nullable StoredMessage read(Reply reply, String name, long previous) {
    String block = reply.headers();
    String[] values = new String[ADDED.size()];
    int end = block.length() - 2;
    for (int i = values.length - 1; i >= 0; i--) {
      int start = block.lastIndexOf('\n', end - 2) + 1;
      if (start == 0 || !block.startsWith(ADDED.get(i), start)) {
        return null;
      }
      values[i] = block.substring(start + ADDED.get(i).length(), end - 2);
      end = start;
    }
    if (!values[0].equals(name) || Long.parseLong(values[5]) != previous) {
      return null;
    }
    int headers = end + 2 == StoredMessage.EMPTY_HEADERS ? 0 : end + 2;
    // The copy keeps the empty line before the payload, and gets the stored headers in front of it.
    byte[] content =
        Arrays.copyOfRange(reply.content(), block.length() - headers, reply.content().length);
    System.arraycopy(reply.content(), 0, content, 0, Math.max(0, headers - 2));
    return new StoredMessage(
        Long.parseLong(values[2]),
        StoredMessage.nanos(values[3]),
        values[1].getBytes(ISO_8859_1),
        content,
        headers);
  }
}
