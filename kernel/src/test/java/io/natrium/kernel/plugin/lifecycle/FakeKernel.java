package io.natrium.kernel.plugin.lifecycle;

import io.natrium.kernel.Version;
import io.natrium.kernel.account.PublishHooks;
import io.natrium.kernel.intercept.InterceptorSlot;
import io.natrium.kernel.intercept.InterceptorSlots;
import io.natrium.kernel.plugin.context.Departures;
import io.natrium.kernel.plugin.context.KernelServices;
import io.natrium.kernel.plugin.context.ProtocolRegistry;
import io.natrium.kernel.system.MonitorRegistry;
import io.natrium.kernel.transport.TransportRegistry;
import io.natrium.spi.Registration;
import io.natrium.spi.account.AccountSpec;
import io.natrium.spi.account.Accounts;
import io.natrium.spi.auth.Authenticator;
import io.natrium.spi.intercept.InterceptorSpec;
import io.natrium.spi.intercept.MessageInterceptor;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.plugin.ServerIdentity;
import io.natrium.spi.session.ClientSession;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessagePublisher;
import io.natrium.spi.session.MessageSink;
import io.natrium.spi.session.PublishResult;
import io.natrium.spi.session.SessionSpec;
import io.natrium.spi.session.Sessions;
import io.natrium.spi.session.Subscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** The parts of a kernel that plugins reach, without a router behind them. */
public final class FakeKernel implements Sessions, InterceptorSlots {

  final TransportRegistry transports = new TransportRegistry();
  final ProtocolRegistry protocols = new ProtocolRegistry();
  final MonitorRegistry monitoring = new MonitorRegistry();
  final FakeAuthenticators auth = new FakeAuthenticators();
  public final List<Authenticator> authenticators = auth.slot;
  public final List<MessageInterceptor> interceptors = new CopyOnWriteArrayList<>();
  public final List<String> slots = new CopyOnWriteArrayList<>();
  private final Set<String> absent = ConcurrentHashMap.newKeySet();
  public final List<Client> clients = Collections.synchronizedList(new ArrayList<>());

  KernelServices services() {
    return new KernelServices(
        new ServerIdentity("NTEST", "test", Version.LEVEL, "0.1.0"),
        transports,
        protocols,
        this,
        this,
        null, // no plugin of these tests opens a link
        new NoAccounts(),
        auth,
        this,
        monitoring,
        monitoring.forThirdParties(),
        Departures.NONE,
        MemoryBudget.of(1 << 30));
  }

  @Override
  public ClientSession open(SessionSpec spec) {
    throw new UnsupportedOperationException("no network peers here");
  }

  @Override
  public InternalClient internal(String account, String name) {
    Client client = new Client();
    clients.add(client);
    return client;
  }

  @Override
  public PublishHooks hooks() {
    return new PublishHooks();
  }

  @Override
  public InterceptorSlot register(
      String owner, InterceptorSpec spec, MessageInterceptor interceptor) {
    interceptors.add(interceptor);
    slots.add("taken by " + owner);
    return new InterceptorSlot() {
      @Override
      public void leave() {
        interceptors.remove(interceptor);
        absent.add(owner);
        slots.add("left by " + owner);
      }

      @Override
      public void close() {
        interceptors.remove(interceptor);
        slots.add("closed by " + owner);
      }
    };
  }

  @Override
  public Set<String> absent() {
    return Set.copyOf(absent);
  }

  @Override
  public void shut(String owner) {
    slots.add("shut to " + owner);
  }

  @Override
  public void free(String owner) {
    absent.remove(owner);
    slots.add("freed of " + owner);
  }

  @Override
  public long refused() {
    return 0;
  }

  private static final class NoAccounts implements Accounts {

    @Override
    public Set<String> configured() {
      return Set.of();
    }

    @Override
    public String system() {
      return "";
    }

    @Override
    public Optional<AccountSpec> spec(String name) {
      return Optional.empty();
    }

    @Override
    public CompletionStage<Void> apply(AccountSpec spec) {
      return CompletableFuture.failedStage(new UnsupportedOperationException("no accounts here"));
    }

    @Override
    public Registration source(Consumer<String> source) {
      return () -> {};
    }

    @Override
    public CompletionStage<Void> review(String name) {
      return CompletableFuture.completedStage(null);
    }

    @Override
    public CompletionStage<Void> retire(String name) {
      return CompletableFuture.completedStage(null);
    }

    @Override
    public Registration offer(Offer offer, Function<String, Optional<MessageSink>> sinks) {
      return () -> {};
    }

    @Override
    public Registration lendSystemService(String subject, Predicate<String> accounts) {
      return () -> {};
    }

    @Override
    public void connectedElsewhere(
        String account, String server, int connections, int leafNodes, boolean makesRoom) {
      // nobody is connected
    }

    @Override
    public Registration watch(
        String account,
        String subject,
        String queue,
        Executor executor,
        Consumer<Boolean> listener) {
      return () -> {};
    }
  }

  /** A client that delivers what is published to its own subscriptions of the very same subject. */
  public static final class Client implements InternalClient {

    public final Map<Subscription, MessageSink> sinks = new ConcurrentHashMap<>();
    public volatile boolean closed;

    private record Sub(String subject, String queue, Executor executor) implements Subscription {
      @Override
      public long delivered() {
        return 0;
      }
    }

    @Override
    public PublishResult publish(Message message) {
      sinks.forEach(
          (subscription, sink) -> {
            if (subscription.subject().equals(message.subject())) {
              ((Sub) subscription).executor().execute(() -> sink.onMessage(message));
            }
          });
      return PublishResult.DELIVERED;
    }

    @Override
    public boolean hasInterest(String subject) {
      return sinks.keySet().stream().anyMatch(one -> one.subject().equals(subject));
    }

    @Override
    public MessagePublisher publisher() {
      throw new UnsupportedOperationException("no publishers here");
    }

    @Override
    public Subscription subscribe(String subject, String queue, MessageSink sink) {
      return subscribe(subject, queue, Runnable::run, sink);
    }

    @Override
    public Subscription subscribe(
        String subject, String queue, Executor executor, MessageSink sink) {
      Sub subscription = new Sub(subject, queue, executor);
      sinks.put(subscription, sink);
      return subscription;
    }

    @Override
    public void unsubscribe(Subscription subscription) {
      sinks.remove(subscription);
    }

    @Override
    public CompletionStage<Message> request(Message request, Duration timeout) {
      return CompletableFuture.failedStage(new UnsupportedOperationException("no answers here"));
    }

    @Override
    public void close() {
      closed = true; // what is subscribed stays, as a stale cache of matches would keep it
    }
  }
}
