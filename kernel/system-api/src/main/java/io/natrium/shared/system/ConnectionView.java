package io.natrium.shared.system;

import io.natrium.spi.auth.Grant;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/** A connection of a client or a leaf node; readable after its end too. Thread: any. */
public interface ConnectionView {

  /** Its {@code cid}. */
  long id();

  /** Whether the peer is a leaf node or a hub. */
  boolean isLeafNode();

  /** Empty until the client has authenticated. */
  Optional<AccountView> account();

  /** All that monitoring shows of it. */
  ConnectionSnapshot snapshot();

  /** Its traffic alone, which costs far less than a snapshot. */
  ConnectionSnapshot.Counts counts();

  /** Bytes that wait to be sent to it. */
  long pending();

  /** How many subscriptions it has. */
  int subscriptions();

  /** What its user may do. */
  Grant grant();

  /** The certificates that the peer presented. */
  List<X509Certificate> certificates();

  /**
   * Whether a subject has a subscriber in the system account, by the cache of the connection's
   * loop. Thread: that loop only.
   */
  boolean systemHasInterest(String subject);

  /** Closes it. */
  void kick();

  /** Tells it that the server is in lame duck mode. */
  void tellLameDuck();
}
