package io.natrium.auth.basic;

import io.natrium.spi.account.ConfiguredUsers;
import io.natrium.spi.account.PermissionsReader;
import io.natrium.spi.account.UserReader;
import io.natrium.spi.account.UserSpec;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.auth.Permissions;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.config.ConfigValue;
import io.natrium.spi.config.ConfigView;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.ReloadPlan;
import io.natrium.spi.wire.Quoted;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Reads {@code authorization} and {@code no_auth_user}. Thread: whoever reads the configuration.
 */
final class AuthorizationSection implements ConfigSection<AuthorizationOptions> {

  private static final String[] PERMISSIONS = {
    "default_permission", "default_permissions", "permissions"
  };

  @Override
  public String name() {
    return "authorization";
  }

  @Override
  public Set<String> keys() {
    return Set.of("authorization", "no_auth_user");
  }

  @Override
  public AuthorizationOptions defaults() {
    return AuthorizationOptions.NONE;
  }

  @Override
  public AuthorizationOptions read(ConfigFields fields, Problems problems) {
    String noAuthUser = fields.text("no_auth_user").orElse("");
    return fields
        .fields("authorization")
        .map(block -> readBlock(block, noAuthUser))
        .orElseGet(() -> AuthorizationOptions.none(noAuthUser));
  }

  private static AuthorizationOptions readBlock(ConfigFields block, String noAuthUser) {
    Problems problems = block.problems();
    String user = block.text("user", "username").orElse("");
    String token = block.text("token").orElse("");
    List<String> passwords =
        block.passwords(
            !user.isEmpty() || !token.isEmpty() || block.has("users"), "pass", "password");
    Optional<Duration> timeout = block.authorizationTimeout();
    Optional<ConfigValue> list = block.value("users");
    Optional<Permissions> defaults =
        block.value(PERMISSIONS).flatMap(new PermissionsReader(problems)::read);
    List<UserSpec> users =
        list
            .map(all -> new UserReader(problems).read(all, Grant.GLOBAL_ACCOUNT))
            .orElse(List.of())
            .stream()
            .map(one -> one.withDefaults(defaults))
            .toList();
    boolean proxyRequired = block.bool("proxy_required").orElse(false);
    block.finish();
    if ((!user.isEmpty() || !passwords.getFirst().isEmpty()) && !token.isEmpty()) {
      error(block, "Cannot have a user/pass and token");
    }
    return new AuthorizationOptions(
        user,
        passwords.getFirst(),
        passwords.getLast(),
        token,
        defaults,
        users,
        timeout,
        noAuthUser,
        proxyRequired,
        true);
  }

  private static void error(ConfigFields block, String text) {
    block.problems().error(block.map().position(), text);
  }

  @Override
  public void check(AuthorizationOptions own, ConfigView all, Problems problems) {
    Position block = position(all, "authorization");
    List<UserSpec> inAccounts =
        all.section(ConfiguredUsers.SECTION, ConfiguredUsers.class)
            .map(ConfiguredUsers::inAccounts)
            .orElse(List.of());
    boolean listed = hasUserList(all) || !inAccounts.isEmpty();
    if (own.declared() && listed && !own.user().isEmpty()) {
      problems.error(block, "Can not have a single user/pass and a users array");
    }
    if (own.declared() && listed && !own.token().isEmpty()) {
      problems.error(block, "Can not have a token and a users array");
    }
    if (!own.required()) {
      checkUnused(own, !inAccounts.isEmpty(), block(all, problems));
    }
    Set<String> names = new HashSet<>();
    inAccounts.forEach(user -> names.add(user.id()));
    for (UserSpec user : own.users()) {
      if (!names.add(user.id())) {
        problems.error(
            block,
            (user.nkey().isEmpty() ? "Duplicate user " : "Duplicate nkey ")
                + Quoted.of(user.id())
                + " detected");
      }
    }
    if (!own.noAuthUser().isEmpty()) {
      checkNoAuthUser(own.noAuthUser(), names, position(all, "no_auth_user"), problems);
    }
  }

  /** Refuses the restrictions that would hold for nobody, in a block without a login. */
  private static void checkUnused(
      AuthorizationOptions own, boolean hasAccountUsers, ConfigFields block) {
    if (own.permissions().isPresent()) {
      block
          .problems()
          .error(
              block.positionOf(PERMISSIONS),
              "these permissions would hold for nobody; add a user, users or a token to this block, or move them to default_permissions of an account");
    }
    if (hasAccountUsers) {
      return;
    }
    if (own.proxyRequired()) {
      block.error("proxy_required", "proxy_required would hold for nobody; add a user or a token");
    }
    for (String key : List.of("user", "username", "token")) {
      if (block.text(key).isPresent()) {
        block.error(key, key + " is empty, so it would ask for no login; fill it in, or remove it");
      }
    }
  }

  @Override
  public void test(AuthorizationOptions own, ConfigView all, Problems problems) {
    ConfigFields block = block(all, problems);
    if (own.permissions().isPresent() && own.users().isEmpty()) {
      problems.advice(
          block.positionOf(PERMISSIONS),
          "Safer than nats-server: these permissions hold for the single user or token. Remove them to allow it everything");
    }
    if (own.proxyRequired() && own.user().isEmpty() && own.token().isEmpty()) {
      problems.advice(
          block.positionOf("proxy_required"),
          "Safer than nats-server: proxy_required holds for all users. Move it to those that it is meant for");
    }
  }

  private static ConfigFields block(ConfigView all, Problems problems) {
    return ConfigFields.of(all.root().block("authorization").orElse(ConfigMap.empty()), problems);
  }

  private static boolean hasUserList(ConfigView all) {
    return all.root().block("authorization").flatMap(map -> map.find("users")).isPresent();
  }

  private static Position position(ConfigView all, String key) {
    return all.root().find(key).map(ConfigMap.Entry::keyPosition).orElse(Position.none());
  }

  private static void checkNoAuthUser(
      String name, Set<String> names, Position position, Problems problems) {
    if (names.isEmpty()) {
      problems.error(
          position, "no_auth_user: \"" + name + "\" present, but users/nkeys are not defined");
    } else if (!names.contains(name)) {
      problems.error(
          position,
          "no_auth_user: \""
              + name
              + "\" not present as user or nkey in authorization block or account configuration");
    }
  }

  @Override
  public ReloadPlan plan(AuthorizationOptions from, AuthorizationOptions to) {
    if (!to.noAuthUser().isEmpty() && !to.noAuthUser().equals(from.noAuthUser())) {
      // As in nats-server it may be taken out, and neither changed nor added.
      return ReloadPlan.reject(
          "config reload not supported for NoAuthUser: old=%s, new=%s"
              .formatted(from.noAuthUser(), to.noAuthUser()));
    }
    return from.equals(to) ? ReloadPlan.unchanged() : new ReloadPlan.Apply(() -> {}, true);
  }
}
