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
 * What follows from a login in plain text on a third party's listener that has TLS. It travels as
 * an attribute of the peer, which survives if the plugin wraps the channel. Thread: any.
 */
@NullMarked
public enum TlsDemand {
  REFUSES("natrium.tls_required_by"),
  /** For plugins that also run on releases which admitted such logins. */
  WARNS("natrium.tls_expected_by");

  private static final Logger LOG = LoggerFactory.getLogger(TlsDemand.class);
  private static final String ADVICE =
      "the plugin has to call startTls, or else listen withOptionalTls";

  private final String attribute;

  TlsDemand(String attribute) {
    this.attribute = attribute;
  }

  public PeerInfo mark(PeerInfo peer, String plugin) {
    Map<String, String> attributes = new HashMap<>(peer.attributes());
    attributes.put(attribute, plugin);
    return new PeerInfo(peer.scheme(), peer.host(), peer.port(), attributes, peer.endpoint());
  }

  public boolean isOn(PeerInfo peer) {
    return peer.attributes().containsKey(attribute);
  }

  /** The verdict on a login that must not reach the authenticators. Logs a plain one. */
  public static Optional<AuthDecision> refusal(AuthRequest request, String label) {
    Map<String, String> attributes = request.peer().attributes();
    if (request.tls().isEmpty() && REFUSES.isOn(request.peer())) {
      LOG.error(
          "{} - Login in plain text refused, because this listener of plugin {} has TLS; {}",
          label,
          attributes.get(REFUSES.attribute),
          ADVICE);
      return Optional.of(new AuthDecision.Deny("TLS is required"));
    }
    if (request.tls().isEmpty() && WARNS.isOn(request.peer())) {
      LOG.warn(
          "{} - Login in plain text, although this listener of plugin {} has TLS; {}",
          label,
          attributes.get(WARNS.attribute),
          ADVICE);
    }
    return Optional.empty();
  }
}
