package io.natrium.jetstream.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.ingest.Outbox;
import io.natrium.jetstream.stream.CopyingStream;
import io.natrium.spi.session.Message;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Answers the flow control of an origin once the copies of all that it delivered before are stored:
 * it may delete the messages then. Owner: the shard's thread.
 */
final class FlowAnswers {

  /** More than an origin of any release leaves open. */
  private static final int MAX_QUESTIONS = 1024;

  private record Question(String reply, long copy, long number, long sequence) {}

  private final CopyingStream copying;
  private final Deque<Question> questions = new ArrayDeque<>();

  FlowAnswers(CopyingStream copying) {
    this.copying = copying;
  }

  /**
   * Takes a question.
   *
   * @param number last delivery before it
   * @param sequence of that message in the origin
   */
  void asked(String reply, long number, long sequence) {
    if (questions.size() == MAX_QUESTIONS) {
      questions.removeLast(); // the answer to a later one confirms it
    }
    questions.add(new Question(reply, copying.next() - 1, number, sequence));
  }

  /**
   * The origin says that it still waits for an answer.
   *
   * @return false if the answer is not held up here, but on its way or lost; it is sent again
   */
  boolean stalls(String reply, long number, long sequence) {
    if (questions.stream().anyMatch(question -> question.reply().equals(reply))) {
      return true;
    }
    asked(reply, number, sequence);
    return false;
  }

  /** Sends the answers that wait for nothing any more; false if others wait. */
  boolean send(Outbox outbox) {
    while (!questions.isEmpty() && copying.hasApplied(questions.peek().copy())) {
      Question question = questions.remove();
      String block =
          "NATS/1.0\r\nNats-Last-Consumer: "
              + question.number()
              + "\r\nNats-Last-Stream: "
              + question.sequence()
              + "\r\n\r\n";
      outbox.send(Message.of(question.reply(), null, block.getBytes(UTF_8), new byte[0]));
    }
    return questions.isEmpty();
  }

  /** Forgets all, because there is another consumer. */
  void clear() {
    questions.clear();
  }
}
