package io.natrium.audit;

import io.natrium.audit.AuditOptions.Category;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.config.ConfigText;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.ReloadPlan;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Reads {@code plugins.audit}. The plugin reads its handle at each use, so a reload is no event.
 */
final class AuditSection implements ConfigSection<AuditOptions> {

  private static final Pattern STREAM_NAME = Pattern.compile("[A-Za-z0-9][\\w-]{0,63}");
  private static final int MAX_REPLICAS = 5;

  @Override
  public String name() {
    return "audit";
  }

  @Override
  public Set<String> keys() {
    return Set.of("plugins.audit");
  }

  @Override
  public AuditOptions defaults() {
    return AuditOptions.DEFAULTS;
  }

  @Override
  public AuditOptions read(ConfigFields fields, Problems problems) {
    String stream = fields.text("stream").orElse(defaults().stream());
    if (!STREAM_NAME.matcher(stream).matches()) {
      fields.error("stream", "stream is a name of up to 64 letters, digits, - and _");
    }
    long replicas = fields.integer("replicas").orElse(0);
    if (fields.has("replicas") && (replicas < 1 || replicas > MAX_REPLICAS)) {
      fields.error("replicas", "replicas is between 1 and 5");
    }
    Duration maxAge = fields.duration("max_age").orElse(defaults().maxAge());
    if (!maxAge.isZero() && (maxAge.toHours() < 1 || maxAge.toDays() > 36_500)) {
      fields.error("max_age", "max_age is between an hour and 100 years, or \"0s\" for no limit");
    }
    Duration interval = fields.duration("interval").orElse(defaults().interval());
    if (interval.toSeconds() < 1 || interval.compareTo(Duration.ofHours(1)) > 0) {
      fields.error("interval", "interval is between a second and an hour");
    }
    return new AuditOptions(
        account(fields),
        stream,
        (int) replicas,
        maxAge,
        events(fields),
        interval,
        storeDir(fields.root()));
  }

  private static String account(ConfigFields fields) {
    String account = fields.text("account").orElse("");
    if (account.isEmpty() || account.equals(Grant.GLOBAL_ACCOUNT)) {
      fields.error(
          "account", "audit needs an account of its own, which has JetStream and no tenants");
    } else if (!account.matches("A[A-Z2-7]{55}")) { // an operator's account is loaded later
      fields.account("account");
    }
    return account;
  }

  private Set<Category> events(ConfigFields fields) {
    Optional<List<String>> names = fields.texts("events");
    if (names.isEmpty()) {
      return defaults().events();
    }
    Set<Category> events = EnumSet.noneOf(Category.class);
    for (String name : names.get()) {
      try {
        events.add(Category.valueOf(name.toUpperCase(Locale.ROOT)));
      } catch (IllegalArgumentException unknown) {
        fields.error("events", "events are changes, logins, refusals and reads");
      }
    }
    return events;
  }

  private static String storeDir(ConfigMap root) {
    return root.block("jetstream")
        .flatMap(block -> block.findLast("store", "store_dir", "storedir"))
        .or(() -> root.findLast("store_dir", "storedir"))
        .map(found -> found.value() instanceof ConfigText text ? text.value() : "")
        .orElse("");
  }

  @Override
  public ReloadPlan plan(AuditOptions from, AuditOptions to) {
    if (!from.account().isEmpty() && to.account().isEmpty()) {
      return ReloadPlan.reject("the audit trail ends only when its plugin is unloaded");
    }
    return from.equals(to) ? ReloadPlan.unchanged() : ReloadPlan.apply(() -> {});
  }
}
