package io.natrium.jetstream;

import io.natrium.jetstream.ingest.SchemaService;
import io.natrium.spi.account.AccountChanges;
import io.natrium.spi.audit.Audit;
import io.natrium.spi.intercept.SchemaValidator;
import io.natrium.spi.link.GatewayDomains;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.FeatureFlags;
import io.natrium.spi.plugin.Handover;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerReady;
import java.util.Optional;
import java.util.Set;

/**
 * What the kernel and other plugins offer JetStream beside the context of the plugin. Thread: any.
 */
final class KernelServices {

  private volatile Optional<AccountChanges> accounts = Optional.empty();
  private volatile Optional<FeatureFlags> flags = Optional.empty();
  private volatile Optional<Handover> handover = Optional.empty();
  private volatile Optional<Audit> audit = Optional.empty();
  private volatile GatewayDomains domains = Set::of;
  private volatile boolean isReady;
  private final SchemaService schemas = new SchemaService();

  static void declare(Declaration declaration) {
    declaration.uses(AccountChanges.class, true);
    declaration.uses(FeatureFlags.class, true);
    declaration.uses(Handover.class, true);
    declaration.uses(Audit.class, true);
    declaration.uses(GatewayDomains.class, false);
    declaration.uses(SchemaValidator.class, false);
  }

  void follow(PluginContext context) {
    context.whenAvailable(AccountChanges.class, found -> accounts = found);
    context.whenAvailable(FeatureFlags.class, found -> flags = found);
    context.whenAvailable(Handover.class, found -> handover = found);
    context.whenAvailable(Audit.class, found -> audit = found);
    context.whenAvailable(ServerReady.class, found -> isReady = found.isPresent());
    context.whenAvailable(GatewayDomains.class, found -> domains = found.orElse(Set::of));
    context.whenAvailable(SchemaValidator.class, schemas::follow);
  }

  SchemaService schemas() {
    return schemas;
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

  Audit audit() {
    return audit.orElseThrow();
  }

  /** The clusters behind gateways that have another domain. */
  Set<String> foreignClusters() {
    return domains.foreignClusters();
  }

  boolean isServerReady() {
    return isReady;
  }
}
