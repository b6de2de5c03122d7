package io.natrium.kernel.conductor;

import io.natrium.kernel.auth.AuthCoordinator;
import io.natrium.kernel.auth.LoginChain;
import io.natrium.kernel.guard.LoginGuard;
import io.natrium.shared.config.section.Reading;
import io.natrium.spi.account.ConfiguredUsers;
import io.natrium.spi.account.UserSpec;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigList;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.Problems;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.wire.Quoted;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the operator who checks logins, and what a client without credentials gets. Owner: the
 * thread that has the plugin host's turn; {@link #write} may be called from any.
 */
@NullMarked
final class LoginReport {

  private static final Logger LOG = LoggerFactory.getLogger(LoginReport.class);

  private final AuthCoordinator auth;
  private final Configuration configuration;
  private List<String> logged = List.of();

  LoginReport(AuthCoordinator auth, Configuration configuration) {
    this.auth = auth;
    this.configuration = configuration;
  }

  /** The lines that a server with this configuration would log, without starting a plugin. */
  static List<String> expected(Reading config, LoginGuard guard) {
    return new LoginChain(
            guard.expectedChain(config::configures, hasUsers(config)), defaults(config))
        .lines();
  }

  void logIfChanged() {
    List<String> lines = chain().lines();
    if (!lines.equals(logged)) {
      logged = lines;
      for (String line : lines) {
        LOG.info("{}", line);
      }
    }
  }

  void write(JsonOut out) {
    chain().write(out);
  }

  private LoginChain chain() {
    return new LoginChain(auth.chain(), defaults(configuration.current().reading()));
  }

  private static LoginChain.Defaults defaults(Reading config) {
    ConfigMap root = config.root();
    List<String> exceptions = new ArrayList<>();
    ConfigFields tls = fields(block(root, "tls"));
    if ((tls.bool("verify").orElse(false) || tls.bool("verify_and_map").orElse(false))
        && !fields(root).bool("allow_non_tls").orElse(false)) {
      exceptions.add("the client port demands a certificate");
    }
    for (String listener : List.of("websocket", "ws", "mqtt")) {
      String user = noAuthUser(block(root, listener));
      if (!user.isEmpty()) {
        exceptions.add("on the " + listener + " port they are " + asUser(user, config));
      }
    }
    String user = noAuthUser(root);
    String sentinel =
        config.has("default_sentinel") ? "taken for the user of default_sentinel" : "";
    return new LoginChain.Defaults(
        user.isEmpty() ? sentinel : asUser(user, config),
        !hasUsers(config)
            || (accounts(config).onlySystemConfigured() && !config.has("authorization")),
        exceptions);
  }

  /** The {@code no_auth_user} of the server or of a listener's block; empty for none. */
  static String noAuthUser(ConfigMap block) {
    return fields(block).text("no_auth_user").orElse("");
  }

  private static String asUser(String name, Reading config) {
    String account = Grant.GLOBAL_ACCOUNT;
    for (UserSpec user : accounts(config).inAccounts()) {
      if (user.id().equals(name)) {
        account = user.account();
      }
    }
    return "let into account " + account + " as user " + Quoted.of(name);
  }

  private static boolean hasUsers(Reading config) {
    ConfigFields block = fields(block(config.root(), "authorization"));
    return !accounts(config).inAccounts().isEmpty()
        || !block.text("user", "username").orElse("").isEmpty()
        || !block.text("token").orElse("").isEmpty()
        || (block.value("users").orElse(null) instanceof ConfigList users
            && !users.values().isEmpty());
  }

  private static ConfigMap block(ConfigMap root, String name) {
    return root.block(name).orElse(ConfigMap.empty());
  }

  /** The keys' owners have accepted them, so there are no problems to report. */
  private static ConfigFields fields(ConfigMap block) {
    return ConfigFields.of(block, new Problems());
  }

  private static ConfiguredUsers accounts(Reading config) {
    return config
        .section(ConfiguredUsers.SECTION, ConfiguredUsers.class)
        .orElse(ConfiguredUsers.NONE);
  }
}
