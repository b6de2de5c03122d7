package io.natrium.auth.basic;

import io.natrium.spi.account.ConfiguredUsers;
import io.natrium.spi.account.UserCheck;
import io.natrium.spi.account.UserDirectory;
import io.natrium.spi.auth.PasswordCheck;
import io.natrium.spi.auth.TrustedProxies;
import io.natrium.spi.plugin.ConfigHandle;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.DrainReason;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.plugin.ServerProfile;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Lets peers in by the users, passwords, keys and tokens of the configuration file.
 *
 * <p>Thread: the plugin's control thread.
 */
public final class BasicAuthPlugin implements ServerPlugin {

  private ConfigHandle<AuthorizationOptions> options;
  private ConfigHandle<ProxySection.TrustedKeys> trustedKeys;
  private volatile ConfiguredUsers accounts = ConfiguredUsers.NONE;
  private volatile Optional<ServerProfile> profile = Optional.empty();

  public BasicAuthPlugin() {}

  @Override
  public void declare(Declaration declaration) {
    options = declaration.section(new AuthorizationSection());
    trustedKeys = declaration.section(new ProxySection());
    declaration.provides(TrustedProxies.class);
    declaration.provides(PasswordCheck.class);
    declaration.provides(UserCheck.class);
    declaration.provides(UserDirectory.class);
    declaration.uses(ConfiguredUsers.class, false);
    declaration.uses(ServerProfile.class, false);
  }

  @Override
  public void start(PluginContext context) {
    requireBouncyCastle();
    context.whenAvailable(ConfiguredUsers.class, this::follow);
    context.whenAvailable(ServerProfile.class, found -> profile = found);
    ProxySignatures proxies = new ProxySignatures(trustedKeys::get);
    context.publish(TrustedProxies.class, proxies);
    context.monitoring().describe("proxies", out -> trustedKeys.get().describe(out));
    context.publish(
        PasswordCheck.class, (configured, shown) -> Secret.of(configured).matches(shown));
    Executor hashing = context.executors().pool("hashing", context.executors().loginThreads());
    context.publish(
        UserCheck.class,
        users -> {
          AuthorizationOptions own =
              new AuthorizationOptions(
                  "", "", "", "", Optional.empty(), users, Optional.empty(), "", false, true);
          return new BasicAuthenticator(
              () -> own, () -> ConfiguredUsers.NONE, proxies, Set::of, hashing);
        });
    BasicAuthenticator authenticator =
        new BasicAuthenticator(
            options::get,
            () -> accounts,
            proxies,
            () -> profile.map(ServerProfile::certificateWays).orElse(Set.of()),
            hashing);
    authenticator.prepare();
    context.publish(UserDirectory.class, authenticator::users);
    context.auth().register(authenticator);
  }

  /** Applications that embed the server exclude it, or manage its version. */
  private static void requireBouncyCastle() {
    // The class's own getResource would search only its module.
    if (BasicAuthPlugin.class
            .getClassLoader()
            .getResource("org/bouncycastle/math/ec/rfc8032/Ed25519.class")
        == null) {
      throw new IllegalStateException(
          "natrium-plugin-auth-basic needs org.bouncycastle:bcprov-jdk18on, which is missing on the"
              + " class path or older than 1.60");
    }
  }

  private void follow(Optional<ConfiguredUsers> service) {
    accounts = service.orElse(ConfiguredUsers.NONE);
  }

  @Override
  public CompletionStage<Void> drain(DrainReason reason, Duration grace) {
    return CompletableFuture.completedStage(null);
  }

  @Override
  public void stop() {
    accounts = ConfiguredUsers.NONE;
    profile = Optional.empty();
  }
}
