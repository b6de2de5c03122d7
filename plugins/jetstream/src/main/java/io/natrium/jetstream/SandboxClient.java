package io.natrium.jetstream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessagePublisher;
import io.natrium.spi.session.MessageSink;
import io.natrium.spi.session.NoRespondersException;
import io.natrium.spi.session.PublishResult;
import io.natrium.spi.session.Subscription;
import io.natrium.spi.subject.Subjects;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A client that reaches only the other clients of its sandbox. Thread: any. */
final class SandboxClient implements InternalClient {

  private static final Logger LOG = LoggerFactory.getLogger(SandboxClient.class);

  private final List<Interest> interests;
  private final Runnable onClose;

  /** Makes the first client of a sandbox. */
  SandboxClient(Runnable onClose) {
    this(new CopyOnWriteArrayList<>(), onClose);
  }

  private SandboxClient(List<Interest> interests, Runnable onClose) {
    this.interests = interests;
    this.onClose = onClose;
  }

  SandboxClient newPeer() {
    return new SandboxClient(interests, () -> {});
  }

  @Override
  public PublishResult publish(Message message) {
    return deliver(message.subject(), message);
  }

  private PublishResult deliver(String to, Message message) {
    Set<String> queues = new HashSet<>();
    PublishResult result = PublishResult.NO_INTEREST;
    for (Interest each : interests) {
      if (Subjects.covers(each.subject(), to)
          && (each.queue() == null || queues.add(each.queue()))) {
        each.count().incrementAndGet();
        pass(message, each.sink());
        result = PublishResult.DELIVERED;
      }
    }
    return result;
  }

  private static void pass(Message message, MessageSink sink) {
    sink.onMessage(message);
    sink.onBatchEnd();
  }

  @Override
  public boolean hasInterest(String subject) {
    return interests.stream().anyMatch(each -> Subjects.covers(each.subject(), subject));
  }

  @Override
  public Subscription subscribe(String subject, String queue, MessageSink sink) {
    Interest added = new Interest(this, subject, queue, sink, new AtomicLong());
    interests.add(added);
    return added;
  }

  @Override
  public Subscription subscribe(String subject, String queue, Executor executor, MessageSink sink) {
    return subscribe(
        subject,
        queue,
        new MessageSink() {
          private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

          @Override
          public synchronized void onMessage(Message message) {
            Message copy = message.copy();
            last =
                last.thenRunAsync(() -> pass(copy, sink), executor)
                    .exceptionally(
                        failure -> {
                          LOG.debug("A message in a sandbox was not taken", failure);
                          return null;
                        });
          }
        });
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // the equals of a record is slow the first time
  public void unsubscribe(Subscription subscription) {
    interests.removeIf(each -> each == subscription);
  }

  @Override
  public CompletionStage<Message> request(Message request, Duration timeout) {
    CompletableFuture<Message> answer = new CompletableFuture<>();
    Subscription inbox =
        subscribe("_INBOX." + UUID.randomUUID(), null, reply -> answer.complete(reply.copy()));
    if (publish(withReply(request, inbox.subject())) != PublishResult.DELIVERED) {
      answer.completeExceptionally(new NoRespondersException(request.subject()));
    }
    return answer
        .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)
        .whenComplete((reply, failure) -> unsubscribe(inbox));
  }

  private static Message withReply(Message message, String reply) {
    int at = message.headerOffset();
    byte[] headers = Arrays.copyOfRange(message.buffer(), at, at + message.headerLength());
    return Message.of(message.subject(), reply, headers, message.payload());
  }

  @Override
  public MessagePublisher publisher() {
    return new Unbuffered();
  }

  @Override
  public void close() {
    interests.removeIf(each -> equals(each.owner()));
    onClose.run();
  }

  private record Interest(
      SandboxClient owner, String subject, String queue, MessageSink sink, AtomicLong count)
      implements Subscription {

    @Override
    public long delivered() {
      return count.get();
    }
  }

  private final class Unbuffered implements MessagePublisher {

    @Override
    public PublishResult publish(Message message) {
      return deliver(message.subject(), message);
    }

    @Override
    public PublishResult publish(byte[] to, Message message) {
      return deliver(new String(to, UTF_8), message);
    }

    @Override
    public PublishResult publish(byte[] to, Message message, byte[] reply, int offset, int length) {
      return publish(
          to, withReply(message, length == 0 ? null : new String(reply, offset, length, UTF_8)));
    }

    @Override
    public boolean hasInterest(byte[] subject) {
      return SandboxClient.this.hasInterest(new String(subject, UTF_8));
    }

    @Override
    public boolean hasInterest(String account, byte[] subject) {
      return hasInterest(subject);
    }

    @Override
    public boolean hasSubscriber(byte[] subject, byte[] queue) {
      String wanted = new String(subject, UTF_8);
      String group = queue == null ? null : new String(queue, UTF_8);
      return interests.stream()
          .anyMatch(each -> each.subject().equals(wanted) && Objects.equals(each.queue(), group));
    }

    @Override
    public boolean hasSpecificInterest(byte[] subject) {
      String wanted = new String(subject, UTF_8);
      return interests.stream()
          .map(Interest::subject)
          .anyMatch(each -> each.charAt(0) == wanted.charAt(0) && Subjects.covers(each, wanted));
    }

    @Override
    public boolean flush() {
      return true;
    }

    @Override
    public boolean awaitRoom(Runnable resume) {
      return false;
    }

    @Override
    public void close() {
      // it holds nothing
    }
  }
}
