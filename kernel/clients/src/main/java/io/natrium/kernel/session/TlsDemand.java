package io.natrium.kernel.session;

import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.AuthRequest;
import io.natrium.spi.transport.PeerInfo;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses a login in plain text on a third party's listener that has TLS. It travels as an
 * attribute of the peer, which survives if the plugin wraps the channel. Thread: any.
 */
@NullMarked
public final class TlsDemand {
  private static final Logger LOG = LoggerFactory.getLogger(TlsDemand.class);
  private static final String ATTRIBUTE = "natrium.tls_required_by";

  private TlsDemand() {}

  public static PeerInfo mark(PeerInfo peer, String plugin) {
    Map<String, String> attributes = new HashMap<>(peer.attributes());
    attributes.put(ATTRIBUTE, plugin);
    return new PeerInfo(peer.scheme(), peer.host(), peer.port(), attributes, peer.endpoint());
  }

  public static boolean isOn(PeerInfo peer) {
    return peer.attributes().containsKey(ATTRIBUTE);
  }

  /** The verdict on a login that must not reach the authenticators. Logs a plain one. */
  public static Optional<AuthDecision> refusal(AuthRequest request, String label) {
    if (request.tls().isPresent() || !isOn(request.peer())) {
      return Optional.empty();
    }
    LOG.error(
        "{} - Login in plain text refused, because this listener of plugin {} has TLS; the plugin has to call startTls, or else listen withOptionalTls",
        label,
        request.peer().attributes().get(ATTRIBUTE));
    return Optional.of(new AuthDecision.Deny("TLS is required"));
  }
}
