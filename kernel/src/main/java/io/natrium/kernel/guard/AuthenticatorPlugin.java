package io.natrium.kernel.guard;

import io.natrium.spi.auth.Authenticator;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import java.util.Objects;

/** Registers an authenticator of the application. Thread: the plugin's control thread. */
public final class AuthenticatorPlugin implements ServerPlugin {

  private final Authenticator authenticator;

  public AuthenticatorPlugin(Authenticator authenticator) {
    this.authenticator = Objects.requireNonNull(authenticator, "authenticator");
  }

  @Override
  public void declare(Declaration declaration) {
    declaration.authenticates();
  }

  @Override
  public void start(PluginContext context) {
    context.auth().register(authenticator);
  }
}
