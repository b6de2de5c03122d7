package com.example.bridge;

import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.config.HostPort;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.ReloadPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Reads {@link BridgeOptions}. */
final class BridgeSection implements ConfigSection<BridgeOptions> {
  private static final Pattern WORD = Pattern.compile("[!-~]{1,256}");
  private static final int MAX_PAYLOAD = 64 << 20;

  @Override
  public String name() {
    return "bridge";
  }

  @Override
  public Set<String> keys() {
    return Set.of("plugins.bridge");
  }

  @Override
  public BridgeOptions defaults() {
    return BridgeOptions.NONE;
  }

  @Override
  public BridgeOptions read(ConfigFields fields, Problems problems) {
    if (fields.map().isEmpty()) {
      return defaults();
    }
    List<HostPort> dial = new ArrayList<>();
    for (String address : fields.texts("dial").orElse(List.of())) {
      try {
        dial.add(HostPort.parse(address));
      } catch (IllegalArgumentException e) {
        fields.error("dial", "dial needs addresses such as 10.0.0.1:7422");
      }
    }
    String token = fields.text("token").orElse("");
    if (!WORD.matcher(token).matches()) {
      fields.error("token", "token needs up to 256 ASCII characters without spaces");
    }
    Set<String> accounts = fields.texts("accounts").map(Set::copyOf).orElse(defaults().accounts());
    if (!accounts.stream().allMatch(WORD.asMatchPredicate())) {
      fields.error("accounts", "accounts needs ASCII names without spaces");
    }
    long maxPayload = fields.size("max_payload").orElse(defaults().maxPayload());
    if (maxPayload <= 0 || maxPayload > MAX_PAYLOAD) {
      fields.error("max_payload", "max_payload needs a size of up to 64MB");
    }
    return new BridgeOptions(
        fields.listen("listen"), List.copyOf(dial), token, accounts, (int) maxPayload);
  }

  @Override
  public ReloadPlan plan(BridgeOptions from, BridgeOptions to) {
    return from.equals(to)
        ? ReloadPlan.unchanged()
        : ReloadPlan.reject("bridge: its options change with a reload of the plugin only");
  }
}
