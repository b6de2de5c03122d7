package io.natrium.kernel.plugin.context;

import io.natrium.kernel.session.PluginSession;
import io.natrium.spi.auth.AuthOutcome;
import io.natrium.spi.auth.ClientDescription;
import io.natrium.spi.auth.Credentials;
import io.natrium.spi.session.ClientSession;
import io.natrium.spi.session.CloseReason;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import io.natrium.spi.session.PeerInput;
import io.natrium.spi.session.PeerRights;
import io.natrium.spi.session.PublishResult;
import io.natrium.spi.session.RoutingGate;
import io.natrium.spi.session.SessionListener;
import io.natrium.spi.session.SessionSpec;
import io.natrium.spi.session.Sessions;
import io.natrium.spi.session.Subscription;
import io.natrium.spi.session.WireSink;
import io.natrium.spi.transport.CloseCause;
import io.natrium.spi.transport.Outbound;
import io.natrium.spi.transport.StreamChannel;
import io.natrium.spi.wire.Quoted;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The session of a third party's protocol, whose callbacks get the plugin's context class loader.
 * Owner: the peer's loop; sinks run on the threads of publishers.
 */
final class GuardedSession implements ClientSession {

  private static final Logger LOG = LoggerFactory.getLogger(GuardedSession.class);

  private final PluginSession target;
  private final StartScope scope;
  private final StreamChannel channel;
  private final PeerInput input = new Input();

  /** Whether a published message may still wait for the end of its run. */
  private boolean hasOpenRun;

  private GuardedSession(PluginSession target, StartScope scope, StreamChannel channel) {
    this.target = target;
    this.scope = scope;
    this.channel = channel;
  }

  static ClientSession open(Sessions sessions, SessionSpec spec, StartScope scope) {
    SessionListener listener =
        spec.listener() == SessionListener.NONE
            ? spec.listener()
            : scope.loader().proxy(SessionListener.class, spec.listener());
    PluginSession session =
        (PluginSession)
            sessions.open(
                new SessionSpec(spec.protocol(), spec.channel(), spec.byCertificate(), listener));
    GuardedPeer.attach(spec.channel(), session);
    return new GuardedSession(session, scope, spec.channel());
  }

  @Override
  public CompletionStage<AuthOutcome> authenticate(
      Credentials credentials, ClientDescription client) {
    return scope.loader().stage(target.authenticate(credentials, client));
  }

  @Override
  public void onJudged(Consumer<PublishResult> listener) {
    target.onJudged(scope.loader().proxy(Consumer.class, listener));
  }

  @Override
  public Subscription subscribe(byte[] subject, byte[] queue, MessageSink sink) {
    try {
      return target.subscribe(subject, queue, new Sink(this, sink));
    } catch (SecurityException denied) {
      LOG.error(
          "{}:{} - Subscription Violation - Plugin {}, User {}, Subject {}: {}",
          channel.peer().host(),
          channel.peer().port(),
          scope.pluginId(),
          Quoted.of(rights().user()),
          Quoted.of(subject),
          denied.getMessage());
      throw denied;
    }
  }

  @Override
  public PeerRights rights() {
    return target.rights();
  }

  @Override
  public PublishResult publish(Message message) {
    hasOpenRun = false; // a sink that runs meanwhile may unsubscribe
    PublishResult result = target.publish(message);
    hasOpenRun = true;
    return result;
  }

  /** The peer gets its own messages that it has published before it unsubscribes or leaves. */
  private void endRun() {
    if (channel.loop().inLoop() && hasOpenRun) {
      flushTouched();
    }
  }

  @Override
  public void unsubscribe(Subscription subscription, long max) {
    endRun();
    target.unsubscribe(subscription, max);
  }

  @Override
  public PeerInput input() {
    return input;
  }

  @Override
  public WireSink wire() {
    return target.wire();
  }

  @Override
  public Outbound outbound() {
    return target.outbound();
  }

  @Override
  public void flushTouched() {
    hasOpenRun = false;
    target.flushTouched();
  }

  @Override
  public void close(CloseReason reason) {
    endRun();
    target.close(reason);
  }

  @Override
  public void ended(CloseCause cause) {
    target.ended(cause);
  }

  private final class Input implements PeerInput {
    @Override
    public void hold(int held, int whole) {
      target.input().hold(held, whole);
    }

    @Override
    public void pause(boolean pause) {
      target.input().pause(pause);
    }

    @Override
    public Duration sincePause() {
      return target.input().sincePause();
    }

    @Override
    public Message routed() {
      return target.input().routed();
    }

    @Override
    public String refusal() {
      return target.input().refusal();
    }

    @Override
    public void reportRefusedPublish(String subject) {
      target.input().reportRefusedPublish(subject);
    }

    @Override
    public void gate(RoutingGate gate) {
      target.input().gate(scope.loader().proxy(RoutingGate.class, gate));
    }

    @Override
    public PublishResult route(Message message) {
      hasOpenRun = false;
      PublishResult result = target.input().route(message);
      hasOpenRun = true;
      return result;
    }
  }

  /** What a sink throws closes the subscriber, and not the publisher on whose thread it runs. */
  private record Sink(GuardedSession session, MessageSink target) implements MessageSink {

    @Override
    public void onMessage(Message message) {
      ClassLoader former = session.scope.loader().enter();
      try {
        target.onMessage(message);
      } catch (RuntimeException | Error e) {
        failed(e);
      } finally {
        session.scope.loader().leave(former);
      }
    }

    @Override
    public boolean onBatchEnd() {
      ClassLoader former = session.scope.loader().enter();
      try {
        return target.onBatchEnd();
      } catch (RuntimeException | Error e) {
        failed(e);
        return true;
      } finally {
        session.scope.loader().leave(former);
      }
    }

    private void failed(Throwable failure) {
      if (session.target.closeForFailureOf(session.scope.pluginId())) {
        GuardedPeer.report(session.scope, session.channel.peer(), failure);
      }
    }

    @Override
    public boolean awaitRoom(Runnable resume) {
      return session.scope.loader().call(() -> target.awaitRoom(resume));
    }

    @Override
    public String stream() {
      return target.stream();
    }

    @Override
    public boolean isObserver() {
      return target.isObserver();
    }
  }
}
