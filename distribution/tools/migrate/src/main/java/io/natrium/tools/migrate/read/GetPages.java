package io.natrium.tools.migrate.read;

import io.natrium.shared.jetstream.ApiError;
import io.natrium.tools.migrate.api.JetStream;
import io.natrium.tools.migrate.api.StoredMessage;
import io.natrium.tools.migrate.client.Inbox;
import io.natrium.tools.migrate.client.RejectedException;
import io.natrium.tools.migrate.client.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads with many gets in flight. This is the slowest way, but it works for every stream, and only
 * the leader answers. Owner: one thread.
 */
final class GetPages implements Pages {
  private static final int MAX_IN_FLIGHT = 512;

  /** Ends a page whose messages are much larger than those before. */
  private static final int MAX_BYTES = 8 << 20;

  private final JetStream origin;
  private final String stream;
  private int window = 16;

  GetPages(JetStream origin, String stream) {
    this.origin = origin;
    this.stream = stream;
  }

  @Override
  public Page after(long sequence, int maxMessages, int maxBytes) {
    Page found =
        origin
            .retry()
            .run(
                answerTime -> {
                  int count = Math.min(window, maxMessages);
                  window = 1; // for the next attempt, in case the answers are too large
                  return ask(sequence, count, answerTime);
                });
    List<StoredMessage> page = found.messages();
    if (page.isEmpty()) {
      List<StoredMessage> next = origin.nextAfterMiss(stream, sequence).stream().toList();
      return new Page(next, next.isEmpty());
    }
    // All gets within a gap return the same message, so the window shrinks where gaps are long.
    long bytes = page.stream().mapToLong(StoredMessage::size).sum();
    window =
        (int)
            Math.max(
                1,
                Math.min(
                    Math.min(MAX_IN_FLIGHT, 4L * page.size()),
                    maxBytes / (1 + bytes / page.size())));
    return found;
  }

  private Page ask(long sequence, int count, Duration answerTime) {
    String subject = origin.subject("STREAM.MSG.GET." + stream);
    Map<Long, Reply> replies = new HashMap<>();
    List<StoredMessage> page = new ArrayList<>();
    try (Inbox inbox = origin.client().inbox()) {
      for (int i = 1; i <= count; i++) {
        origin.send(inbox, subject, i, "{\"seq\":" + (sequence + i) + ",\"next_by_subj\":\">\"}");
      }
      long next = sequence + 1;
      long bytes = 0;
      while (next <= sequence + count && (bytes < MAX_BYTES || page.isEmpty())) {
        Reply reply = replies.remove(next);
        if (reply == null) {
          reply = inbox.take(answerTime, Reply::isOfApi);
          bytes += reply.size();
          replies.put(sequence + reply.tag(), reply);
        } else {
          StoredMessage message = StoredMessage.of(origin.answer(subject, reply));
          page.add(message);
          next = message.sequence() + 1;
        }
      }
    } catch (RejectedException e) {
      e.expect(ApiError.NO_MESSAGE);
      return new Page(page, true);
    }
    return new Page(page, false);
  }
}
