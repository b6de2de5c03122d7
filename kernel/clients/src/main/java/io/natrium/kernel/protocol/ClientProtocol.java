package io.natrium.kernel.protocol;

import io.natrium.kernel.session.SessionEnvironment;
import io.natrium.spi.protocol.ProtocolProvider;
import io.natrium.spi.transport.PeerInfo;
import io.natrium.spi.transport.StreamHandler;
import java.util.Optional;
import java.util.function.Supplier;

/** The NATS client protocol, registered like any other. Thread: any. */
public final class ClientProtocol implements ProtocolProvider {

  public static final String NAME = "nats";

  private final SessionEnvironment environment;
  private final Supplier<ServerInfo> info;
  private final Supplier<InfoDocument> documents = this::document;
  private volatile InfoDocument document;
  private volatile boolean open;

  public ClientProtocol(SessionEnvironment environment, Supplier<ServerInfo> info) {
    this.environment = environment;
    this.info = info;
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Optional<String> websocketPath() {
    return Optional.of("/");
  }

  /**
   * Opens or closes the protocol for listeners of plugins: open from when all plugins have started,
   * so that no client comes in before its authenticator, until the server stops.
   */
  public void open(boolean accepting) {
    open = accepting;
  }

  @Override
  public int maxMessage() {
    return environment.limits().get().maxPayload();
  }

  @Override
  public StreamHandler accept(PeerInfo peer) {
    if (peer.endpoint().isPresent() && (!open || environment.pendingLogins().isFull())) {
      return null;
    }
    return accept(() -> ListenerTls.NONE);
  }

  /**
   * The handler of a client of the client listener; null if too many have not authenticated yet.
   */
  public StreamHandler accept(Supplier<ListenerTls> tls) {
    if (environment.pendingLogins().isOverfull()) {
      return null;
    }
    return new ClientConnection(environment, documents, tls);
  }

  private InfoDocument document() {
    ServerInfo now = info.get();
    InfoDocument known = document;
    if (known == null || known.server() != now) {
      known = new InfoDocument(now);
      document = known;
    }
    return known;
  }
}
