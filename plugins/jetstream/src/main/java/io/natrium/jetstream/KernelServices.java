package io.natrium.jetstream;

import io.natrium.jetstream.consumer.protocol.AckForm;
import io.natrium.jetstream.consumer.protocol.DomainMark;
import io.natrium.spi.account.AccountChanges;
import io.natrium.spi.link.GatewayDomains;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.FeatureFlags;
import io.natrium.spi.plugin.Handover;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerReady;
import io.natrium.spi.wire.Quoted;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the kernel and the gateways offer JetStream beside the context of the plugin. Thread: any.
 */
final class KernelServices {

  private static final Logger LOG = LoggerFactory.getLogger(JetStreamPlugin.class);

  private final AtomicBoolean hasWarnedOfMark = new AtomicBoolean();
  private volatile Optional<AccountChanges> accounts = Optional.empty();
  private volatile Optional<FeatureFlags> flags = Optional.empty();
  private volatile Optional<Handover> handover = Optional.empty();
  private volatile GatewayDomains domains = Set::of;
  private volatile boolean isReady;

  static void declare(Declaration declaration) {
    declaration.uses(AccountChanges.class, true);
    declaration.uses(FeatureFlags.class, true);
    declaration.uses(Handover.class, true);
    declaration.uses(GatewayDomains.class, false);
  }

  void follow(PluginContext context) {
    context.whenAvailable(AccountChanges.class, found -> accounts = found);
    context.whenAvailable(FeatureFlags.class, found -> flags = found);
    context.whenAvailable(Handover.class, found -> handover = found);
    context.whenAvailable(ServerReady.class, found -> isReady = found.isPresent());
    context.whenAvailable(GatewayDomains.class, found -> domains = found.orElse(Set::of));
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

  /** The clusters behind gateways that have another domain. */
  Set<String> foreignClusters() {
    return domains.foreignClusters();
  }

  /**
   * Keeps the short form where it can, because permissions and exports name it. Does not allocate.
   */
  AckForm ackForm(FeatureFlags features, String domain, String account, String stream) {
    // MQTT needs no permissions, and an ignored acknowledgement would repeat a QoS 2 message.
    if (!foreignClusters().isEmpty() && stream.startsWith("$MQTT_")) {
      return AckForm.LONG;
    }
    boolean isLong = features.isSet("js_ack_fc_v2");
    if (domains.isAmbiguous(account, stream)) {
      return isLong || sharesMark(domain) ? AckForm.LONG_ONLY : AckForm.MARKED;
    }
    return isLong ? AckForm.LONG : AckForm.SHORT;
  }

  private boolean sharesMark(String domain) {
    List<String> others = domains.foreignDomains();
    for (int i = 0; i < others.size(); i++) { // an iterator would allocate
      if (DomainMark.of(others.get(i)) == DomainMark.of(domain)) {
        if (!hasWarnedOfMark.get() && !hasWarnedOfMark.getAndSet(true)) {
          LOG.warn(
              "The domains {} and {} have the same hash, so streams of the same name use"
                  + " the acknowledgement subjects of js_ack_fc_v2; rename one to avoid that",
              Quoted.of(domain),
              Quoted.of(others.get(i)));
        }
        return true;
      }
    }
    return false;
  }

  boolean isServerReady() {
    return isReady;
  }
}
