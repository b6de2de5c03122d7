package io.natrium.spi.audit;

import io.natrium.spi.Stable;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import java.util.Objects;

/**
 * The client behind an action, as its server has authenticated it. An unknown part is empty.
 *
 * @param account the client's own account
 * @param user its user name or public key; a token is masked
 * @param host its address
 * @param protocol {@code nats}, {@code websocket}, {@code leafnode}, or that of a plugin, such as
 *     {@code mqtt}
 * @param name what the client calls itself, which proves nothing
 * @since 1.5
 */
@Stable
public record Actor(String account, String user, String host, String protocol, String name) {

  /** The server itself, one of its plugins, or the application that embeds it. */
  public static final Actor SERVER = new Actor("", "", "", "internal", "");

  /**
   * The header with the {@linkplain #json actor} of a request to an {@link
   * io.natrium.spi.account.Accounts.Offer} that is told who asks. The kernel always overwrites it
   * there, and names the client across imports too. Anywhere else a client may have written it.
   */
  public static final String HEADER = "Natrium-Actor";

  public Actor {
    Objects.requireNonNull(account, "account");
    Objects.requireNonNull(user, "user");
    Objects.requireNonNull(host, "host");
    Objects.requireNonNull(protocol, "protocol");
    Objects.requireNonNull(name, "name");
  }

  /** Reads what {@link #json} wrote. */
  public static Actor read(JsonObject json) {
    return new Actor(
        json.text("account"),
        json.text("user"),
        json.text("host"),
        json.text("protocol"),
        json.text("name"));
  }

  /** A JSON object with the parts that are known. */
  public String json() {
    return new JsonOut()
        .beginObject()
        .optional("account", account)
        .optional("user", user)
        .optional("host", host)
        .optional("protocol", protocol)
        .optional("name", name)
        .endObject()
        .text();
  }
}
