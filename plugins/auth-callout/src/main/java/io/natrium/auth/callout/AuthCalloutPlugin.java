package io.natrium.auth.callout;

import io.natrium.shared.callout.AnswerJudge;
import io.natrium.shared.callout.Callout;
import io.natrium.shared.callout.RequestClaims;
import io.natrium.shared.trust.SigningRules;
import io.natrium.spi.account.ConfiguredUsers;
import io.natrium.spi.auth.TrustedProxies;
import io.natrium.spi.nkey.AllowedAlgorithms;
import io.natrium.spi.plugin.ConfigHandle;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerKeys;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.plugin.ServerProfile;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Lets a service decide who may connect.
 *
 * <p>Thread: the plugin's control thread.
 */
public final class AuthCalloutPlugin implements ServerPlugin {

  private ConfigHandle<CalloutOptions> options;
  private volatile Optional<ConfiguredUsers> accounts = Optional.empty();
  private volatile Optional<TrustedProxies> proxies = Optional.empty();
  private volatile Optional<ServerKeys> keys = Optional.empty();
  private volatile Optional<ServerProfile> profile = Optional.empty();

  private volatile AllowedAlgorithms algorithms = AllowedAlgorithms.ALL;

  public AuthCalloutPlugin() {}

  @Override
  public void declare(Declaration declaration) {
    options = declaration.section(new CalloutSection());
    declaration.authenticates();
    declaration.uses(ConfiguredUsers.class, false);
    declaration.uses(TrustedProxies.class, false);
    declaration.uses(ServerKeys.class, false);
    declaration.uses(ServerProfile.class, false);
    declaration.uses(AllowedAlgorithms.class, false);
  }

  @Override
  public void start(PluginContext context) {
    requireBouncyCastle();
    context.whenAvailable(ConfiguredUsers.class, found -> accounts = found);
    context.whenAvailable(TrustedProxies.class, found -> proxies = found);
    context.whenAvailable(ServerKeys.class, found -> keys = found);
    context.whenAvailable(ServerProfile.class, found -> profile = found);
    context.whenAvailable(
        AllowedAlgorithms.class, found -> algorithms = found.orElse(AllowedAlgorithms.ALL));
    SigningRules rules = new SigningRules(List.of(), List.of(), name -> algorithms.allows(name));
    ServerKeys serverKeys = keys.orElseThrow(() -> new IllegalStateException("no keys to sign by"));
    ServerProfile serverProfile =
        profile.orElseThrow(() -> new IllegalStateException("nothing known of the server"));
    ScheduledExecutorService workers =
        context.executors().pool("callout", context.executors().loginThreads());
    Callout callout =
        new Callout(
            context.sessions(),
            name -> accounts().account(name),
            serverKeys,
            new RequestClaims(context.server(), serverProfile, serverKeys),
            new AnswerJudge(
                context.server().id(),
                new ConfiguredPlacement(this::accounts, rules),
                () -> proxies),
            workers);
    context.auth().register(new CalloutAuthenticator(options::get, callout));
  }

  /** Applications that embed the server exclude it, or manage its version. */
  private static void requireBouncyCastle() {
    // The class's own getResource would search only its module.
    if (AuthCalloutPlugin.class
            .getClassLoader()
            .getResource("org/bouncycastle/math/ec/rfc8032/Ed25519.class")
        == null) {
      throw new IllegalStateException(
          "natrium-plugin-auth-callout needs org.bouncycastle:bcprov-jdk18on, which is missing on"
              + " the class path or older than 1.60");
    }
  }

  private ConfiguredUsers accounts() {
    return accounts.orElse(ConfiguredUsers.NONE);
  }

  @Override
  public void stop() {
    accounts = Optional.empty();
    proxies = Optional.empty();
    keys = Optional.empty();
    profile = Optional.empty();
  }
}
