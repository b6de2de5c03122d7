package io.natrium.jetstream;

import io.natrium.spi.account.AccountChanges;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.FeatureFlags;
import io.natrium.spi.plugin.Handover;
import io.natrium.spi.plugin.PluginContext;
import java.util.Optional;

/** What the kernel offers JetStream beside the context of the plugin. Thread: any. */
final class KernelServices {

  private volatile Optional<AccountChanges> accounts = Optional.empty();
  private volatile Optional<FeatureFlags> flags = Optional.empty();
  private volatile Optional<Handover> handover = Optional.empty();

  static void declare(Declaration declaration) {
    declaration.uses(AccountChanges.class, true);
    declaration.uses(FeatureFlags.class, true);
    declaration.uses(Handover.class, true);
  }

  void follow(PluginContext context) {
    context.whenAvailable(AccountChanges.class, found -> accounts = found);
    context.whenAvailable(FeatureFlags.class, found -> flags = found);
    context.whenAvailable(Handover.class, found -> handover = found);
  }

  AccountChanges accounts() {
    return accounts.orElseThrow();
  }

  FeatureFlags flags() {
    return flags.orElseThrow();
  }

  Handover handover() {
    return handover.orElseThrow();
  }
}
