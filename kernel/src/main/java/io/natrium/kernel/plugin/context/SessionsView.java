package io.natrium.kernel.plugin.context;

import io.natrium.kernel.interest.LocalClient;
import io.natrium.kernel.interest.MeteredSink;
import io.natrium.kernel.plugin.context.RegistrationLedger.Kind;
import io.natrium.kernel.plugin.pause.LastingSubscriptions;
import io.natrium.spi.Registration;
import io.natrium.spi.session.Backpressure;
import io.natrium.spi.session.ClientSession;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.LastingSink;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessagePublisher;
import io.natrium.spi.session.MessageSink;
import io.natrium.spi.session.Overdraft;
import io.natrium.spi.session.Pause;
import io.natrium.spi.session.PublishResult;
import io.natrium.spi.session.SessionSpec;
import io.natrium.spi.session.Sessions;
import io.natrium.spi.session.Subscription;
import java.time.Duration;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * The ways into the router as one plugin sees them. Clients inside the server are entries of the
 * ledger; sessions of network peers end with their channels and are the kernel's. Thread: any.
 */
record SessionsView(Sessions sessions, StartScope scope) implements Sessions {

  @Override
  public ClientSession open(SessionSpec spec) {
    scope.ledger().check();
    return scope.loader().isThirdParty()
        ? GuardedSession.open(sessions, spec, scope)
        : sessions.open(spec);
  }

  @Override
  public InternalClient internal(String account, String name) {
    return enter(account, name, () -> sessions.internal(account, name));
  }

  @Override
  public InternalClient onBehalf(String account, String name) {
    return enter(account, name, () -> sessions.onBehalf(account, name));
  }

  @Override
  public Sessions withoutMappings() {
    return new SessionsView(sessions.withoutMappings(), scope);
  }

  @Override
  public boolean hasRoomToSend(long bytes) {
    return sessions.hasRoomToSend(bytes);
  }

  @Override
  public Backpressure backpressure() {
    Backpressure opened = sessions.backpressure();
    return new BackpressureView(opened, scope.ledger().enter(Kind.BACKPRESSURE, "", () -> opened));
  }

  /** The overdrafts of a plugin end with it. */
  private record BackpressureView(Backpressure target, Registration entry) implements Backpressure {

    @Override
    public Overdraft overdraft(String account) {
      return target.overdraft(account);
    }

    @Override
    public void dropped(String reason) {
      target.dropped(reason);
    }

    @Override
    public void close() {
      entry.close();
    }
  }

  @Override
  public Pause pause() {
    return new PauseView(scope);
  }

  /** A stopped plugin must not begin or end the pause of its successor. */
  private record PauseView(StartScope scope) implements Pause {
    @Override
    public void begin() {
      scope.ledger().check();
      scope.pause().begin();
    }

    @Override
    public void end() {
      scope.ledger().check();
      scope.pause().end();
    }

    @Override
    public boolean isOn() {
      return scope.pause().isOn();
    }

    @Override
    public CompletionStage<Void> whenOver() {
      return scope.loader().stage(scope.pause().whenOver());
    }
  }

  private InternalClient enter(String account, String name, Supplier<InternalClient> opening) {
    Client[] made = new Client[1];
    Registration entry =
        scope
            .ledger()
            .enter(
                Kind.CLIENT,
                name,
                () -> {
                  made[0] = new Client(opening.get(), account, name, scope);
                  return made[0].entrance();
                });
    made[0].entry = entry;
    return made[0];
  }

  /** A sink of the plugin that is metered, watched and lets go of it in the end. */
  MeteredSink guard(MessageSink sink, LingeringCode revoker) {
    Sink guarded = new Sink(scope, sink);
    revoker.add(guarded);
    return guarded;
  }

  /** A client whose sinks hold nothing of the plugin once their subscriptions are gone. */
  private static final class Client implements InternalClient {

    private final InternalClient target;
    private final String account;
    private final String name;
    private final StartScope scope;
    private final Map<Subscription, Sink> sinks =
        Collections.synchronizedMap(new IdentityHashMap<>());
    private final LingeringCode drained = new LingeringCode();
    private volatile Registration entry;

    /** Guarded by the lock of {@link #sinks}. */
    private boolean isClosed;

    Client(InternalClient target, String account, String name, StartScope scope) {
      this.account = account;
      this.name = name;
      this.target = target;
      this.scope = scope;
    }

    @Override
    public PublishResult publish(Message message) {
      return target.publish(message);
    }

    @Override
    public boolean hasInterest(String subject) {
      return target.hasInterest(subject);
    }

    @Override
    public boolean hasLiteralInterest(String subject) {
      return target.hasLiteralInterest(subject);
    }

    @Override
    public MessagePublisher publisher() {
      return target.publisher();
    }

    @Override
    public Subscription subscribe(String subject, String queue, MessageSink sink) {
      if (sink instanceof LastingSink lasting) {
        return subscribeLasting(subject, queue, lasting.sink());
      }
      Sink guarded = new Sink(scope, sink);
      return keep(target.subscribe(subject, queue, guarded), guarded);
    }

    @Override
    public Subscription subscribe(
        String subject, String queue, Executor executor, MessageSink sink) {
      if (sink instanceof LastingSink) {
        throw new IllegalArgumentException(
            "a LastingSink cannot run on an executor; subscribe it without one");
      }
      Sink guarded = new Sink(scope, sink);
      guarded.executor = Objects.requireNonNull(executor, "executor");
      return keep(target.subscribe(subject, queue, guarded::execute, guarded), guarded);
    }

    private Subscription subscribeLasting(String subject, String queue, MessageSink sink) {
      Sink guarded = new Sink(scope, sink);
      synchronized (sinks) {
        if (isClosed) {
          throw new IllegalStateException("the client is closed");
        }
        return keep(
            scope
                .pause()
                .subscriptions()
                .claim((LocalClient) target, account, name, subject, queue, guarded),
            guarded);
      }
    }

    private void leave(Subscription subscription, BiConsumer<InternalClient, Subscription> how) {
      if (subscription instanceof LastingSubscriptions.Claim claim) {
        claim.end(how);
      } else {
        how.accept(target, subscription);
      }
    }

    private Subscription keep(Subscription subscription, Sink sink) {
      sinks.put(subscription, sink);
      return subscription;
    }

    @Override
    public void unsubscribe(Subscription subscription) {
      leave(subscription, InternalClient::unsubscribe);
      Sink sink = sinks.remove(subscription);
      if (sink != null) {
        sink.revoke();
      }
    }

    @Override
    public void drain(Subscription subscription) {
      leave(subscription, InternalClient::drain);
      Sink sink = sinks.remove(subscription);
      if (sink != null) {
        drained.add(sink);
      }
    }

    @Override
    public CompletionStage<Message> request(Message request, Duration timeout) {
      return scope.loader().stage(target.request(request, timeout));
    }

    @Override
    public void close() {
      entry.close();
    }

    /** As the ledger sees it: subscriptions end first, publishers with the client. */
    private RegistrationLedger.Quiet entrance() {
      return new RegistrationLedger.Quiet() {
        @Override
        public void quiet() {
          synchronized (sinks) {
            sinks.forEach(
                (subscription, sink) -> {
                  if (sink.stream().isEmpty()) {
                    leave(subscription, InternalClient::unsubscribe);
                  } else {
                    leave(subscription, InternalClient::drain); // its publishers wait for PubAcks
                  }
                });
          }
        }

        @Override
        public void close() {
          end();
        }
      };
    }

    private void end() {
      target.close();
      drained.revoke();
      synchronized (sinks) {
        isClosed = true;
        sinks.keySet().forEach(each -> leave(each, InternalClient::unsubscribe));
        sinks.values().forEach(Sink::revoke);
        sinks.clear();
      }
    }
  }

  private static final class Sink extends PluginCode<MessageSink> implements MeteredSink {

    /** Null for an inline sink, and once it is revoked: the executor is code of the plugin too. */
    private volatile Executor executor;

    Sink(StartScope scope, MessageSink target) {
      super(scope, scope.sinks(), target);
      scope.loops().watch(calls);
    }

    private void execute(Runnable task) {
      Executor present = executor;
      if (present == null) {
        task.run(); // empties the queue without a call into the plugin
      } else {
        present.execute(task);
      }
    }

    @Override
    void revoke() {
      super.revoke();
      executor = null;
    }

    @Override
    public void pass(Message message) {
      MessageSink sink = target();
      if (sink == null) {
        return;
      }
      calls.step();
      ClassLoader former = loader.enter();
      try {
        sink.onMessage(message);
      } catch (RuntimeException | Error e) { // code of a plugin: the router goes on
        failed(e);
      } finally {
        loader.leave(former);
      }
    }

    @Override
    public boolean onBatchEnd() {
      return ask(MessageSink::onBatchEnd, true);
    }

    @Override
    public boolean awaitRoom(Runnable resume) {
      return ask((sink, then, none) -> sink.awaitRoom(then), resume, null, false);
    }

    @Override
    public String stream() {
      return ask(MessageSink::stream, "");
    }

    @Override
    public boolean isObserver() {
      return ask(MessageSink::isObserver, false);
    }
  }
}
