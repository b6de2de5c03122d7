package io.natrium.jetstream.host;

import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessagePublisher;
import io.natrium.spi.session.MessageSink;
import io.natrium.spi.session.NoRespondersException;
import io.natrium.spi.session.PublishResult;
import io.natrium.spi.session.Subscription;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/**
 * The client of a shard in an account. It outlasts the account: while the account is gone or may
 * not use JetStream, nothing is subscribed and nothing is sent. Thread: any.
 */
public final class AccountClient implements InternalClient {

  private final Set<Interest> interests = new LinkedHashSet<>();
  private final IntConsumer presence;

  /** The client in the account; null while this is suspended. */
  private volatile InternalClient client;

  private volatile boolean isSuspended = true;
  private boolean isClosed;

  /** Makes a client that is suspended. */
  public AccountClient() {
    this(change -> {});
  }

  /** Likewise; the listener gets 1 when it enters its account, and -1 when it leaves. */
  AccountClient(IntConsumer presence) {
    this.presence = presence;
  }

  /** Leaves the account. */
  synchronized void suspend() {
    isSuspended = true;
    if (client != null) {
      client.close();
      client = null;
      presence.accept(-1);
    }
  }

  /** Subscribes to everything again with a new client, if it is suspended. */
  synchronized void resume(Supplier<InternalClient> clients) {
    if (isSuspended && !isClosed) {
      client = clients.get();
      presence.accept(1);
      isSuspended = false;
      interests.forEach(Interest::subscribe);
    }
  }

  @Override
  public PublishResult publish(Message message) {
    InternalClient now = client;
    return now == null ? PublishResult.DENIED : now.publish(message);
  }

  @Override
  public boolean hasInterest(String subject) {
    InternalClient now = client;
    return now != null && now.hasInterest(subject);
  }

  @Override
  public Subscription subscribe(String subject, String queue, MessageSink sink) {
    return add(new Interest(subject, queue, () -> client.subscribe(subject, queue, sink)));
  }

  @Override
  public Subscription subscribe(String subject, String queue, Executor executor, MessageSink sink) {
    return add(
        new Interest(subject, queue, () -> client.subscribe(subject, queue, executor, sink)));
  }

  private synchronized Subscription add(Interest interest) {
    if (!isSuspended) {
      interest.subscribe();
    }
    interests.add(interest);
    return interest;
  }

  @Override
  public synchronized void unsubscribe(Subscription subscription) {
    if (subscription instanceof Interest interest && interests.remove(interest) && !isSuspended) {
      client.unsubscribe(interest.present);
    }
  }

  @Override
  public synchronized void drain(Subscription subscription) {
    if (subscription instanceof Interest interest && interests.remove(interest) && !isSuspended) {
      client.drain(interest.present);
    }
  }

  @Override
  public MessagePublisher publisher() {
    return new Publisher();
  }

  @Override
  public CompletionStage<Message> request(Message request, Duration timeout) {
    InternalClient now = client;
    return now == null
        ? CompletableFuture.failedStage(new NoRespondersException(request.subject()))
        : now.request(request, timeout);
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    suspend();
  }

  /** A subscription that is made again with each client. */
  private static final class Interest implements Subscription {
    private final String subject;
    private final String queue;
    private final Supplier<Subscription> subscribing;
    private volatile Subscription present;

    Interest(String subject, String queue, Supplier<Subscription> subscribing) {
      this.subject = subject;
      this.queue = queue;
      this.subscribing = subscribing;
    }

    void subscribe() {
      present = subscribing.get();
    }

    @Override
    public String subject() {
      return subject;
    }

    @Override
    public String queue() {
      return queue;
    }

    @Override
    public long delivered() {
      return present == null ? 0 : present.delivered();
    }
  }

  /** Publishes with the present client. Thread: one at a time. */
  private final class Publisher implements MessagePublisher {
    private InternalClient of;
    private MessagePublisher present;

    private boolean isOpen() {
      return !isSuspended && ((of != null && of == client) || open());
    }

    private boolean open() {
      flush();
      synchronized (AccountClient.this) {
        if (!isSuspended) {
          of = client;
          present = of.publisher();
        }
        return !isSuspended;
      }
    }

    @Override
    public PublishResult publish(Message message) {
      return isOpen() ? present.publish(message) : PublishResult.DENIED;
    }

    @Override
    public PublishResult publish(byte[] to, Message message) {
      return isOpen() ? present.publish(to, message) : PublishResult.DENIED;
    }

    @Override
    public PublishResult publish(byte[] to, Message message, byte[] reply, int offset, int length) {
      return isOpen() ? present.publish(to, message, reply, offset, length) : PublishResult.DENIED;
    }

    @Override
    public void answerNoResponders(Message request) {
      if (isOpen()) {
        present.answerNoResponders(request);
      }
    }

    @Override
    public boolean hasInterest(byte[] subject) {
      return isOpen() && present.hasInterest(subject);
    }

    @Override
    public boolean hasInterest(String account, byte[] subject) {
      return isOpen() && present.hasInterest(account, subject);
    }

    @Override
    public boolean hasSubscriber(byte[] subject, byte[] queue) {
      return isOpen() && present.hasSubscriber(subject, queue);
    }

    @Override
    public boolean hasSpecificInterest(byte[] subject) {
      return isOpen() && present.hasSpecificInterest(subject);
    }

    @Override
    public boolean isCongested(byte[] subject) {
      return isOpen() && present.isCongested(subject);
    }

    @Override
    public boolean flush() {
      boolean hasRoom = present == null || present.flush();
      if (isSuspended) { // the account may be gone for good, and these have its buffers and caches
        of = null;
        present = null;
      }
      return hasRoom;
    }

    @Override
    public boolean awaitRoom(Runnable resume) {
      return present != null && present.awaitRoom(resume);
    }

    @Override
    public void close() {
      if (present != null) {
        present.close();
      }
    }
  }
}
