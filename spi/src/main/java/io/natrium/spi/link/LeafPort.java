package io.natrium.spi.link;

import io.natrium.spi.DoNotImplement;
import io.natrium.spi.Stable;
import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.AuthRequest;
import io.natrium.spi.auth.ClientDescription;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.session.CloseReason;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A leaf node connection as its protocol uses it, on either side. It is a link that belongs to one
 * account as a client does: with the limits, imports, mappings and events of the account. The
 * kernel closes it when its credentials end or its permissions change. Thread: the loop of its
 * channel.
 */
@Stable
@DoNotImplement
public interface LeafPort {

  /** The name of the protocol, in requests for authentication too. */
  String PROTOCOL = "leafnode";

  /** The connection as a link. Its account comes from {@link #establish}. */
  LinkPort link();

  /**
   * Has the authenticators of the server decide, now and whenever their rules change.
   *
   * @param openAccount the account to join where the server asks for no credentials
   * @return completes on the loop, as {@link #admit} returns
   */
  CompletionStage<Optional<Grant>> authenticate(AuthRequest request, String openAccount);

  /**
   * Applies a decision of the plugin: for a connection that it opened, or for a user of its own.
   *
   * @param peer what monitoring and events show of the other server
   * @return the grant; empty if the decision or a limit refuses the other server, which the kernel
   *     has then told and closed
   */
  Optional<Grant> admit(AuthDecision decision, ClientDescription peer);

  /**
   * Begins the traffic of an admitted connection. Its {@link LinkAccount#publish} gives {@code
   * DENIED} for a subject that the grant does not allow.
   *
   * @param listener has learnt all interest when the call returns, and learns each change
   */
  LinkAccount establish(LeafTerms terms, InterestListener listener);

  /** Bytes of headers and payload that one message of the other server may have. */
  int maxPayload();

  /** The option {@code max_connect_line}, 0 if it is not set. */
  default int maxConnectLine() {
    return 0;
  }

  /** Notes a round trip, in nanoseconds, for monitoring and the latency of services. */
  void measured(long roundTrip);

  /**
   * The channel is gone: the connection leaves its account. Call {@link LinkPort#ended} too.
   *
   * @param reason counts unless the kernel has closed the connection
   * @return the reason that counts
   */
  CloseReason ended(CloseReason reason);
}
