package io.natrium.kernel.plugin.context;

import io.natrium.kernel.plugin.context.RegistrationLedger.Kind;
import io.natrium.spi.Registration;
import io.natrium.spi.protocol.ProtocolProvider;
import io.natrium.spi.protocol.Protocols;
import io.natrium.spi.transport.PeerInfo;
import io.natrium.spi.transport.StreamHandler;
import java.util.Optional;

/** The protocols as one plugin sees them. Thread: any. */
record ProtocolsView(Protocols target, StartScope scope) implements Protocols {

  @Override
  public Registration register(ProtocolProvider protocol) {
    ProtocolProvider offered =
        scope.loader().isThirdParty() ? new Guarded(protocol, scope) : protocol;
    return scope.ledger().enter(Kind.PROTOCOL, protocol.name(), () -> target.register(offered));
  }

  @Override
  public Optional<ProtocolProvider> byName(String name) {
    return target.byName(name).map(this::shown);
  }

  @Override
  public Optional<ProtocolProvider> byWebsocketPath(String path) {
    return target.byWebsocketPath(path).map(this::shown);
  }

  /** A plugin that builds on the classes of another third party may cast that one's protocol. */
  private ProtocolProvider shown(ProtocolProvider protocol) {
    return protocol instanceof Guarded guarded && scope.loader().knowsTypeOf(guarded.target)
        ? guarded.target
        : protocol;
  }

  private record Guarded(ProtocolProvider target, StartScope scope) implements ProtocolProvider {

    @Override
    public String name() {
      return target.name();
    }

    @Override
    public Optional<String> websocketPath() {
      return target.websocketPath();
    }

    @Override
    public int maxMessage() {
      return target.maxMessage();
    }

    @Override
    public int maxMessage(StreamHandler peer) {
      return target.maxMessage(GuardedPeer.original(peer));
    }

    @Override
    public StreamHandler accept(PeerInfo peer) {
      return GuardedPeer.accept(scope, target::accept, peer);
    }
  }
}
