package io.natrium.leafnode;

import io.natrium.spi.Registration;
import io.natrium.spi.account.AccountChanges;
import io.natrium.spi.account.AccountSpec;
import io.natrium.spi.config.ConfigBoolean;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigText;
import io.natrium.spi.config.ConfigValue;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.wire.Quoted;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a {@link DefaultDomain} on each listed account while that is loaded and has no JetStream
 * here. Thread: any, under its lock. It runs within the change of an account, so the first client
 * of a fetched account finds the domain.
 */
final class DefaultDomains {

  private static final Logger LOG = LoggerFactory.getLogger(DefaultDomains.class);

  private final PluginContext context;
  private final Map<String, String> domains = new ConcurrentHashMap<>();
  private final Map<String, List<Registration>> applied = new ConcurrentHashMap<>();
  private Registration observer = () -> {};

  DefaultDomains(PluginContext context) {
    this.context = context;
  }

  synchronized void follow(AccountChanges changes) {
    observer = changes.observe(this::review);
  }

  /** Begins with the domains by account, once it is known whether the server has JetStream. */
  synchronized void begin(Map<String, String> configured) {
    domains.putAll(configured);
    configured.keySet().forEach(this::review);
  }

  private synchronized void review(String account) {
    String domain = domains.getOrDefault(account, "");
    if (domain.isEmpty()) {
      return;
    }
    Optional<AccountSpec> spec = context.accounts().spec(account);
    boolean hasOwn =
        context.links().advertised().jetStream()
            && spec.flatMap(AccountSpec::jetStream).filter(DefaultDomains::isEnabled).isPresent();
    if (hasOwn) {
      LOG.warn(
          "Skipping Default Domain {}, set for JetStream enabled account {}",
          Quoted.of(domain),
          Quoted.of(account));
    }
    if (spec.isPresent() && !hasOwn) {
      applied.computeIfAbsent(account, name -> new DefaultDomain(domain).register(context, name));
    } else if (applied.containsKey(account)) {
      applied.remove(account).forEach(Registration::close);
    }
  }

  /** The domain that is in force, empty for none. Takes no lock. */
  String of(String account) {
    return applied.containsKey(account) ? domains.getOrDefault(account, "") : "";
  }

  private static boolean isEnabled(ConfigValue jetStream) {
    if (jetStream instanceof ConfigText text) {
      return ConfigMap.fold(text.value()).startsWith("enable");
    }
    return !(jetStream instanceof ConfigBoolean flag) || flag.value();
  }

  /** Leaves the interceptors to the kernel, which removes them with the plugin. */
  synchronized void stop() {
    observer.close();
    domains.clear();
  }
}
