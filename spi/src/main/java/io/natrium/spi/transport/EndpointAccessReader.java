package io.natrium.spi.transport;

import io.natrium.spi.Stable;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigList;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigText;
import io.natrium.spi.config.ConfigValue;
import io.natrium.spi.config.ConfigView;
import io.natrium.spi.config.GoDuration;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.Problems;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Reads who may connect through a listener that has rules of its own, from the block of the
 * listener: {@code no_auth_user} and {@code authorization}. Thread: any; keeps nothing.
 */
@Stable
public final class EndpointAccessReader {

  private static final String[] OPERATORS = {
    "operator",
    "operators",
    "roots",
    "root",
    "root_operators",
    "root_operator",
    "trusted",
    "trusted_keys"
  };

  private final String listener;

  /**
   * Makes a reader.
   *
   * @param listener name of the listener's block, for messages
   */
  public EndpointAccessReader(String listener) {
    this.listener = listener;
  }

  /** Reads the fields from the block of the listener. */
  public EndpointAccess read(ConfigFields block) {
    String noAuthUser = block.text("no_auth_user").orElse("");
    Optional<ConfigFields> inner = block.fields("authorization", "authentication");
    if (inner.isEmpty()) {
      return new EndpointAccess("", "", "", noAuthUser, Optional.empty());
    }
    ConfigFields fields = inner.get();
    String user = fields.text("user", "username").orElse("");
    String token = fields.text("token").orElse("");
    String password = fields.password(!user.isEmpty() || !token.isEmpty(), "pass", "password");
    EndpointAccess access = new EndpointAccess(user, password, token, noAuthUser, timeout(fields));
    fields.finish();
    return access;
  }

  private Optional<Duration> timeout(ConfigFields fields) {
    Optional<ConfigValue> value = fields.value("timeout");
    if (value.isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(GoDuration.read(value.get())).filter(time -> time.toNanos() > 0);
    } catch (IllegalArgumentException wrong) {
      String text =
          "the timeout of %s authorization is no duration; 1 second is used, as in nats-server";
      fields.problems().advice(fields.positionOf("timeout"), text.formatted(listener));
      return Optional.of(Duration.ofSeconds(1));
    }
  }

  /** Checks the rules against the users of the whole configuration. */
  public void check(EndpointAccess access, ConfigView all, Position position, Problems problems) {
    Set<String> users = users(all);
    String fallback = access.noAuthUser();
    if (!fallback.isEmpty()) {
      if (hasOperators(all)) {
        problems.error(position, "no_auth_user not compatible with Trusted Operator");
      } else if (users.isEmpty()) {
        problems.error(
            position,
            "no_auth_user: \"" + fallback + "\" present, but users/nkeys are not defined");
      } else if (!users.contains(fallback)) {
        problems.error(
            position,
            "no_auth_user: \""
                + fallback
                + "\" not present as user or nkey in authorization block or account"
                + " configuration");
      }
    }
    String mixed = " not compatible with presence of users/nkeys";
    if (!users.isEmpty() && !access.user().isEmpty()) {
      problems.error(position, listener + " authentication username" + mixed);
    }
    if (!users.isEmpty() && !access.token().isEmpty()) {
      problems.error(position, listener + " authentication token" + mixed);
    }
  }

  /** Whether a configuration trusts operators, whose JWTs say who may connect. */
  public static boolean hasOperators(ConfigView all) {
    for (String key : OPERATORS) {
      if (all.has(key)) {
        return true;
      }
    }
    return false;
  }

  /** Names of all users, and public keys of those that have no name. */
  private static Set<String> users(ConfigView all) {
    Set<String> names = new HashSet<>();
    all.root().block("authorization").ifPresent(block -> addUsers(block, names));
    all.root()
        .block("accounts")
        .ifPresent(
            accounts -> {
              for (ConfigMap.Entry account : accounts.entries()) {
                if (account.value() instanceof ConfigMap block) {
                  addUsers(block, names);
                }
              }
            });
    return names;
  }

  private static void addUsers(ConfigMap block, Set<String> names) {
    Optional<ConfigMap.Entry> users = block.find("users");
    if (users.isEmpty() || !(users.get().value() instanceof ConfigList list)) {
      return;
    }
    for (ConfigValue user : list.values()) {
      if (user instanceof ConfigMap fields) {
        fields
            .findLast("user", "username", "nkey")
            .map(ConfigMap.Entry::value)
            .ifPresent(
                name -> {
                  if (name instanceof ConfigText text) {
                    names.add(text.value());
                  }
                });
      }
    }
  }
}
