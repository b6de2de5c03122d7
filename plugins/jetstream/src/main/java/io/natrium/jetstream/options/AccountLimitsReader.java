package io.natrium.jetstream.options;

import io.natrium.jetstream.config.AccountLimits;
import io.natrium.spi.account.ReadLimit;
import io.natrium.spi.config.ConfigBoolean;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigList;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigText;
import io.natrium.spi.config.ConfigValue;
import io.natrium.spi.config.Problems;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Reads {@code jetstream} of an account. Thread: whoever reads the configuration. */
public final class AccountLimitsReader {

  private final Problems problems;

  /** Makes a reader that reports to {@code problems}. */
  public AccountLimitsReader(Problems problems) {
    this.problems = problems;
  }

  /**
   * What the account may use; empty if it may not use JetStream.
   *
   * @param value a map of limits, or whether the account may use JetStream at all
   */
  public Optional<AccountLimits> read(ConfigValue value) {
    if (value instanceof ConfigMap map) {
      return Optional.of(limits(ConfigFields.of(map, problems)));
    }
    return isEnabled(value, problems) ? Optional.of(AccountLimits.NONE) : Optional.empty();
  }

  /** Whether the block has {@code cluster_traffic: owner}. */
  static boolean hasOwnTraffic(ConfigValue value) {
    return value instanceof ConfigMap map
        && ConfigFields.of(map, new Problems()).text("cluster_traffic").orElse("").equals("owner");
  }

  /** Reads a switch: a boolean, or {@code enabled} or {@code disabled}. */
  static boolean isEnabled(ConfigValue value, Problems problems) {
    if (value instanceof ConfigBoolean flag) {
      return flag.value();
    }
    if (!(value instanceof ConfigText text)) {
      problems.error(
          value.position(),
          "Expected map, bool or string to define JetStream, got " + value.kind());
      return false;
    }
    return switch (ConfigMap.fold(text.value())) {
      case "enabled", "enable" -> true;
      case "disabled", "disable" -> false;
      default -> {
        problems.error(
            value.position(),
            "Expected 'enabled' or 'disabled' for string value, got '" + text.value() + "'");
        yield false;
      }
    };
  }

  /** Reads limits by the number of replicas, which only tokens of accounts have. */
  private AccountLimits tiers(ConfigMap block) {
    Map<String, AccountLimits> tiers = new HashMap<>();
    for (ConfigMap.Entry tier : block.entries()) {
      if (tier.value() instanceof ConfigMap limits) {
        tiers.put(tier.key(), limits(ConfigFields.of(limits, problems)));
      }
    }
    return AccountLimits.tiered(tiers);
  }

  private AccountLimits limits(ConfigFields fields) {
    // The kernel applies it.
    if (fields.bool("check_subscribe_permissions").orElse(false)
        && fields.text("cluster_traffic").orElse("").equals("owner")) {
      fields.error(
          ReadLimit.OPTION,
          ReadLimit.OPTION
              + " needs \"cluster_traffic: system\": users could read the replication");
    }
    // As a number, "streams" is a limit of nats-server. The section reads the lists.
    ConfigMap.Entry streams = fields.map().find("streams").orElse(null);
    boolean isLimit =
        streams == null
            || !(streams.value() instanceof ConfigList || streams.value() instanceof ConfigMap);
    if (!isLimit) {
      fields.list("streams");
    }
    fields.list("kv_buckets");
    fields.list("object_buckets");
    Optional<ConfigMap> tiers =
        fields.value("tiers").filter(ConfigMap.class::isInstance).map(ConfigMap.class::cast);
    if (tiers.isPresent()) {
      return tiers(tiers.get());
    }
    AccountLimits limits =
        new AccountLimits(
            fields.integer("max_memory", "max_mem", "mem", "memory").orElse(-1),
            fields.integer("max_store", "max_file", "max_disk", "store", "disk").orElse(-1),
            (isLimit ? fields.count("max_streams", "streams") : fields.count("max_streams"))
                .orElse(-1),
            fields.count("max_consumers", "consumers").orElse(-1),
            fields.count("max_ack_pending").orElse(-1),
            fields.integer("mem_max_stream_bytes", "memory_max_stream_bytes").orElse(-1),
            fields.integer("disk_max_stream_bytes", "store_max_stream_bytes").orElse(-1),
            fields.bool("max_bytes_required", "max_stream_bytes", "max_bytes").orElse(false));
    String traffic = fields.text("cluster_traffic").orElse("");
    if (!traffic.isEmpty() && !traffic.equals("system") && !traffic.equals("owner")) {
      fields.error(
          "cluster_traffic",
          "Expected 'system' or 'owner' string value for \"cluster_traffic\", got " + traffic);
    }
    fields.finish();
    return limits;
  }
}
