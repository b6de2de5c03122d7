package io.natrium.kernel.trace;

/**
 * A publisher or receiver in a trace, by the id and name of its connection. Immutable.
 *
 * @param traces whether it goes on with a trace; clients have nothing to add
 */
public record TracePeer(PeerKind kind, long id, String name, String account, boolean traces) {

  /** A client. */
  public TracePeer(PeerKind kind, long id, String name, String account) {
    this(kind, id, name, account, true);
  }
}
