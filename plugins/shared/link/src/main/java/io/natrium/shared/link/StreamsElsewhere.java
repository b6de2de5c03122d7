package io.natrium.shared.link;

import io.natrium.spi.Registration;
import io.natrium.spi.account.Accounts;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.config.ConfigBoolean;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigText;
import io.natrium.spi.config.ConfigValue;
import java.util.Locale;
import java.util.Set;

/**
 * Which accounts may ask other servers of the cluster for their streams: those that have JetStream
 * in the configuration, or the default account if there is no other. Thread: any.
 */
public record StreamsElsewhere(Accounts accounts) {

  private static final Set<String> OFF = Set.of("disabled", "disable", "false");

  /** Lets the accounts use the API of JetStream, which is in the system account. */
  public Registration use() {
    return accounts.lendSystemService("$JS.API.>", this::isEntitled);
  }

  private boolean isEntitled(String name) {
    return accounts
        .spec(name)
        .flatMap(spec -> spec.jetStream())
        .map(StreamsElsewhere::isOn)
        .orElseGet(() -> isOnlyOne(name));
  }

  private boolean isOnlyOne(String name) {
    return name.equals(Grant.GLOBAL_ACCOUNT)
        && Set.of(Grant.GLOBAL_ACCOUNT, accounts.system()).containsAll(accounts.configured());
  }

  /** True if the configuration switches JetStream on at this server. */
  public static boolean areHere(ConfigFields fields) {
    return fields.root().findLast("jetstream").filter(entry -> isOn(entry.value())).isPresent();
  }

  /** True unless a value of {@code jetstream} switches it off. */
  private static boolean isOn(ConfigValue value) {
    if (value instanceof ConfigBoolean flag) {
      return flag.value();
    } else if (value instanceof ConfigText text) {
      return !OFF.contains(text.value().toLowerCase(Locale.ROOT));
    }
    return !(value instanceof ConfigMap block)
        || block.findLast("enabled", "enable").map(entry -> isOn(entry.value())).orElse(true);
  }
}
