package io.natrium.leafnode.config;

import io.natrium.shared.link.config.LinkAccess;
import io.natrium.spi.account.UserSpec;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.nkey.PublicNkey;
import io.natrium.spi.wire.Quoted;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The block {@code authorization} of the listener (LEAF-01). Immutable.
 *
 * @param users who may connect; empty if the users of the server may
 * @param account the account of leaf nodes where the server asks for no credentials
 * @param timeout time for the handshake
 */
public record LeafAccess(List<UserSpec> users, String account, Duration timeout) {

  public LeafAccess {
    users = List.copyOf(users);
  }

  static LeafAccess read(ConfigFields fields, Optional<TlsOptions> tls, LocalAccounts accounts) {
    String nkey = fields.text("nkey").orElse("");
    if (!nkey.isEmpty() && !PublicNkey.isValid(nkey, PublicNkey.Kind.USER)) {
      fields.error(
          "nkey",
          PublicNkey.postQuantumProblem(nkey)
              .orElse("Not a valid public nkey for leafnode authorization"));
    }
    UserSpec single = user(fields, nkey, false, accounts);
    List<UserSpec> users = list(fields, single.proxyRequired(), accounts);
    if (!users.isEmpty() && !single.id().isEmpty()) {
      fields.error(
          "users",
          "can not have a single "
              + (single.nkey().isEmpty() ? "user/pass" : "nkey")
              + " and a users array");
    } else if (!users.isEmpty() && accounts.byKey()) {
      fields.error("users", "operator mode does not allow specifying users in leafnode config");
    }
    Duration timeout = LinkAccess.timeout(fields, tls);
    fields.finish();
    return new LeafAccess(
        single.id().isEmpty() ? users : List.of(single), single.account(), timeout);
  }

  private static List<UserSpec> list(
      ConfigFields block, boolean proxyRequired, LocalAccounts accounts) {
    Map<String, UserSpec> users = new LinkedHashMap<>();
    for (ConfigFields fields : LeafSection.blocks(block, "users")) {
      UserSpec user = user(fields, "", proxyRequired, accounts);
      fields.finish();
      if (users.put(user.name(), user) != null) {
        block
            .problems()
            .error(
                fields.map().position(),
                "duplicate user " + Quoted.of(user.name()) + " detected in leafnode authorization");
      }
    }
    return List.copyOf(users.values());
  }

  private static UserSpec user(
      ConfigFields fields, String nkey, boolean proxyRequired, LocalAccounts accounts) {
    String name = fields.text("user", "username").orElse("");
    List<String> passwords =
        fields.passwords(
            !name.isEmpty() || !nkey.isEmpty() || fields.has("users"), "pass", "password");
    return new UserSpec(
        accounts.read(fields, "account"),
        name,
        passwords.getFirst(),
        name.isEmpty() ? nkey : "",
        Optional.empty(),
        Set.of(),
        fields.bool("proxy_required").orElse(false) || proxyRequired,
        passwords.getLast());
  }
}
