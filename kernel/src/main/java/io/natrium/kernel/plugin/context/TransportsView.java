package io.natrium.kernel.plugin.context;

import io.natrium.kernel.plugin.context.RegistrationLedger.Kind;
import io.natrium.kernel.session.TlsDemand;
import io.natrium.spi.Registration;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.transport.DialSpec;
import io.natrium.spi.transport.ListenSpec;
import io.natrium.spi.transport.Listener;
import io.natrium.spi.transport.PeerInfo;
import io.natrium.spi.transport.StreamChannel;
import io.natrium.spi.transport.StreamHandler;
import io.natrium.spi.transport.TransportProvider;
import io.natrium.spi.transport.Transports;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/** The transports as one plugin sees them. Thread: any. */
record TransportsView(Transports target, StartScope scope, Consumer<String> schemeCheck)
    implements Transports {

  @Override
  public Registration register(TransportProvider transport) {
    TransportProvider guarded = scope.loader().proxy(TransportProvider.class, transport);
    return scope.ledger().enter(Kind.TRANSPORT, transport.scheme(), () -> target.register(guarded));
  }

  @Override
  public Registration announce(String kind, String url) {
    return scope.ledger().enter(Kind.LISTENER, url, () -> target.announce(kind, url));
  }

  @Override
  public Optional<TransportProvider> byScheme(String scheme) {
    schemeCheck.accept(scheme);
    Optional<TransportProvider> found = target.byScheme(scheme);
    // NettyHost of each release asks through the context of a third party, and casts the answer.
    return scope.loader().isThirdParty() && !KernelServices.isOwn(Callers.STACK.getCallerClass())
        ? found.map(this::guard)
        : found;
  }

  /** A plugin that builds on the classes of another third party may cast that one's transport. */
  private TransportProvider guard(TransportProvider transport) {
    TransportProvider original = ContextLoader.original(transport);
    return scope.loader().knowsTypeOf(original) ? original : new Guarded(transport, scope);
  }

  /** Not initialized in a server without third parties. */
  private static final class Callers {
    static final StackWalker STACK =
        StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);
  }

  private record Guarded(TransportProvider target, StartScope scope) implements TransportProvider {

    @Override
    public String scheme() {
      return target.scheme();
    }

    @Override
    public Listener listen(ListenSpec spec, Function<PeerInfo, StreamHandler> accept)
        throws IOException {
      boolean demandsTls = spec.tls().isPresent() && !spec.tlsOptional();
      return target.listen(
          spec,
          peer -> {
            StreamHandler handler = GuardedPeer.accept(scope, accept, peer);
            return handler != null && demandsTls
                ? GuardedPeer.marked(scope, handler, each -> TlsDemand.mark(each, scope.pluginId()))
                : handler;
          });
    }

    @Override
    public CompletionStage<StreamChannel> dial(DialSpec spec, StreamHandler handler) {
      GuardedPeer guarded = new GuardedPeer(scope, handler);
      return scope.loader().stage(target.dial(spec, guarded).thenApply(any -> guarded.channel()));
    }

    @Override
    public Optional<Instant> certificateExpiry(TlsOptions tls) {
      return target.certificateExpiry(tls);
    }
  }
}
