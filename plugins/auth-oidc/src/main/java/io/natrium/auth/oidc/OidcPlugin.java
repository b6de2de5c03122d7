package io.natrium.auth.oidc;

import io.natrium.spi.plugin.ConfigHandle;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Lets clients log in with the token of an OIDC provider. Thread: the plugin's control thread. */
public final class OidcPlugin implements ServerPlugin {

  private @Nullable ConfigHandle<OidcOptions> options;
  private @Nullable Providers providers;

  @Override
  public void declare(Declaration declaration) {
    options = declaration.section(new OidcSection(this::follow));
    declaration.authenticates();
  }

  @Override
  public void start(PluginContext context) throws IOException {
    OidcOptions first = Objects.requireNonNull(options).get();
    first.checkFiles();
    Providers started = new Providers(context.executors(), context.auth());
    providers = started;
    started.follow(first);
    context.monitoring().describe("auth_oidc", started::describe);
    context
        .auth()
        .register(
            new OidcAuthenticator(
                started,
                context.accounts(),
                context.executors().pool("verify", context.executors().loginThreads()),
                context.executors().clock()));
  }

  private void follow(OidcOptions changed) {
    if (providers != null) {
      providers.follow(changed);
    }
  }

  @Override
  public void stop() {
    if (providers != null) {
      providers.close();
      providers = null;
    }
  }
}
