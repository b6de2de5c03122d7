package io.natrium.leafnode.link;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.link.LinkRole;

/**
 * The server at the other end of a connection, after the handshake. Immutable.
 *
 * @param cluster empty for none
 * @param account its name for the account, empty if it does not tell
 * @param role what it is to this server
 * @param isolated true if it learns no interest of other leaf node connections
 */
public record LeafPeer(
    String name,
    String cluster,
    String account,
    LinkRole role,
    boolean isolated,
    Abilities abilities) {

  /**
   * What the server can do.
   *
   * @param domain its JetStream domain, empty for none
   * @param traces true if it goes on with the traces of messages
   */
  public record Abilities(boolean jetStream, String domain, boolean headers, boolean traces) {

    /** Reads an INFO or a CONNECT, which name the level of the protocol differently. */
    public static Abilities read(JsonObject said) {
      return new Abilities(
          said.flag("jetstream"),
          said.text("domain"),
          said.flag("headers"),
          said.number("proto", said.number("protocol")) >= LocalServer.TRACING);
    }
  }
}
