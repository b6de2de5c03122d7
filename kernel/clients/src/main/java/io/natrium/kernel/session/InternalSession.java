package io.natrium.kernel.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.interest.LocalClient;
import io.natrium.kernel.interest.SubscriptionEntry;
import io.natrium.kernel.interest.SubscriptionIndex;
import io.natrium.kernel.interest.SubscriptionOwner;
import io.natrium.kernel.outbound.OutboundBuffer;
import io.natrium.kernel.subject.Origin;
import io.natrium.kernel.trace.PeerKind;
import io.natrium.kernel.trace.TracePeer;
import io.natrium.spi.Registration;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessagePublisher;
import io.natrium.spi.session.MessageSink;
import io.natrium.spi.session.NoRespondersException;
import io.natrium.spi.session.PublishResult;
import io.natrium.spi.session.Subscription;
import io.natrium.spi.subject.Subjects;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A client inside the server. Thread: any. Publishes take one lock, which is held while outbound
 * buffers are appended to and inline sinks run.
 */
final class InternalSession implements LocalClient, SubscriptionOwner {

  private final SessionEnvironment environment;
  private final Account account;
  private final OutboundBuffer gate;
  private final TracePeer peer;
  private final Function<Message, Origin> origins;
  private final boolean keepsSenders;
  private final boolean isMapped;
  private final List<InternalPublisher> publishers = new CopyOnWriteArrayList<>();
  private final Set<SubscriptionEntry> subscriptions = ConcurrentHashMap.newKeySet();

  /** Imported streams reach the subscriptions too. Guarded by itself. */
  private final Shadows shadows = new Shadows();

  private Registration imports;
  private final Map<String, CompletableFuture<Message>> waiting = new ConcurrentHashMap<>();
  private final String inbox;
  private InternalPublisher own; // with the first publish, since many only subscribe
  private long requests;
  private boolean inboxOpen;
  private boolean closed;

  /** Makes a client; one without a name is the server's, which no trace shows. */
  InternalSession(
      SessionEnvironment environment,
      Account account,
      String name,
      Function<Message, Origin> origins,
      boolean keepsSenders,
      boolean isMapped) {
    this.isMapped = isMapped;
    this.origins = origins;
    this.keepsSenders = keepsSenders;
    this.environment = environment;
    this.account = account;
    account.internalClients().incrementAndGet();
    long id = environment.connections().nextId();
    this.peer = name == null ? null : new TracePeer(PeerKind.SYSTEM, id, name, account.name());
    this.gate = new OutboundBuffer(environment.blocks(), Long.MAX_VALUE);
    // Random, because clients inside the other servers of a cluster have the same ids.
    this.inbox =
        "_INBOX.natrium." + Long.toUnsignedString(ThreadLocalRandom.current().nextLong(), 36) + '.';
  }

  @Override
  public TracePeer peer() {
    return peer;
  }

  @Override
  public synchronized PublishResult publish(Message message) {
    PublishResult result = own().publish(message);
    own.flush();
    return result;
  }

  @Override
  public synchronized boolean hasInterest(String subject) {
    return own().hasInterest(subject.getBytes(UTF_8));
  }

  @Override
  public synchronized boolean hasLiteralInterest(String subject) {
    return own().hasLiteralInterest(subject.getBytes(UTF_8));
  }

  @Override
  public SubscriptionIndex index() {
    return account.index();
  }

  @Override
  public InternalClient twin() {
    return new InternalSession(
        environment, account, peer == null ? null : peer.name(), origins, keepsSenders, isMapped);
  }

  @Override
  public synchronized int receivers(String subject) {
    return own().receivers(subject.getBytes(UTF_8));
  }

  private InternalPublisher own() {
    if (own == null) {
      own = open();
    }
    return own;
  }

  @Override
  public synchronized MessagePublisher publisher() {
    if (closed) {
      throw new IllegalStateException("the client is closed");
    }
    return open();
  }

  private InternalPublisher open() {
    InternalPublisher publisher =
        new InternalPublisher(
            environment.loops().inside(),
            environment.accounts(),
            account,
            isMapped,
            gate,
            origins,
            keepsSenders);
    publishers.removeIf(InternalPublisher::isClosed);
    publishers.add(publisher);
    if (closed) {
      publisher.close();
    }
    return publisher;
  }

  @Override
  public Subscription subscribe(String subject, String queue, MessageSink sink) {
    return enter(subject, queue, new InlineSink(sink));
  }

  @Override
  public Subscription subscribe(String subject, String queue, Executor executor, MessageSink sink) {
    return enter(
        subject, queue, new QueueSink(subject, executor, sink, environment.accounts().memory()));
  }

  private synchronized SubscriptionEntry enter(String subject, String queue, MessageSink sink) {
    if (!Subjects.isValid(subject)) {
      throw new IllegalArgumentException('"' + subject + "\" is not a valid subject");
    }
    if (closed) {
      throw new IllegalStateException("the client is closed");
    }
    SubscriptionEntry entry =
        new SubscriptionEntry(
            this,
            gate,
            subject.getBytes(UTF_8),
            queue == null ? null : queue.getBytes(UTF_8),
            null,
            sink);
    entry.describe(sink);
    subscriptions.add(entry);
    account.index().add(entry);
    if (peer != null) {
      if (imports == null) {
        imports = account.followImports(this::importsChanged);
      }
      synchronized (shadows) {
        shadows.follow(entry, account);
      }
    }
    return entry;
  }

  private void importsChanged() {
    synchronized (shadows) {
      for (SubscriptionEntry entry : subscriptions) {
        shadows.leave(entry);
        if (subscriptions.contains(entry)) { // it may end meanwhile
          shadows.follow(entry, account);
        }
      }
    }
  }

  @Override
  public void unsubscribe(Subscription subscription) {
    remove(subscription, SubscriptionEntry::end);
  }

  @Override
  public void drain(Subscription subscription) {
    if (subscription instanceof SubscriptionEntry entry && subscriptions.contains(entry)) {
      account.drained().add(entry.subjectBytes());
    }
    remove(subscription, SubscriptionEntry::disown);
  }

  private void remove(Subscription subscription, Consumer<SubscriptionEntry> end) {
    if (subscription instanceof SubscriptionEntry entry && subscriptions.remove(entry)) {
      if (entry.sink() instanceof QueueSink queue) {
        queue.end();
      }
      end.accept(entry);
      account.index().remove(entry);
      synchronized (shadows) {
        shadows.leave(entry, end);
      }
    }
  }

  @Override
  public CompletionStage<Message> request(Message request, Duration timeout) {
    CompletableFuture<Message> answer = new CompletableFuture<>();
    String reply = openInbox(answer);
    answer.whenComplete((message, failure) -> waiting.remove(reply));
    String subject = request.subject();
    Message asked = Message.of(subject, reply, request.headers(), request.payload());
    if (publish(asked) != PublishResult.DELIVERED) {
      answer.completeExceptionally(new NoRespondersException(subject));
      return answer;
    }
    return answer.orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  private synchronized String openInbox(CompletableFuture<Message> answer) {
    if (!inboxOpen) {
      enter(inbox + '*', null, this::answered);
      inboxOpen = true;
    }
    String reply = inbox + Long.toString(++requests, 36);
    waiting.put(reply, answer);
    return reply;
  }

  private void answered(Message message) {
    CompletableFuture<Message> answer = waiting.remove(message.subject());
    if (answer != null) {
      Message copy = message.copy();
      environment.answers().execute(() -> answer.complete(copy));
    }
  }

  @Override
  public void onExhausted(SubscriptionEntry entry) {
    unsubscribe(entry);
  }

  @Override
  public void close() {
    synchronized (this) {
      if (!closed) {
        account.internalClients().decrementAndGet();
      }
      closed = true;
      if (imports != null) {
        imports.close();
      }
    }
    publishers.forEach(InternalPublisher::close);
    for (SubscriptionEntry entry : subscriptions) {
      unsubscribe(entry);
    }
    for (CompletableFuture<Message> answer : waiting.values()) {
      answer.cancel(false);
    }
  }
}
