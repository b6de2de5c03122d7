package io.natrium.quotas;

import io.natrium.quotas.Quota.Kind;
import io.natrium.shared.jwt.Networks;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigList;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.config.ConfigValue;
import io.natrium.spi.config.LookAlikes;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.ReloadPlan;
import io.natrium.spi.subject.Subjects;
import io.natrium.spi.wire.Quoted;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;

/** Reads {@code plugins.quotas}; {@code onChange} puts the options of a reload into force. */
record QuotaSection(Consumer<QuotaOptions> onChange) implements ConfigSection<QuotaOptions> {

  @Override
  public String name() {
    return "quotas";
  }

  @Override
  public Set<String> keys() {
    return Set.of("plugins.quotas");
  }

  @Override
  public QuotaOptions defaults() {
    return QuotaOptions.DEFAULTS;
  }

  @Override
  public QuotaOptions read(ConfigFields fields, Problems problems) {
    Duration slowFor = fields.duration("slow_for").orElse(defaults().slowFor());
    if (slowFor.isNegative()) {
      fields.error("slow_for", "slow_for is negative; write \"0s\" to refuse at once");
    }
    List<String> exempt = fields.texts("exempt").orElse(List.of());
    exempt.stream()
        .filter(subject -> !Subjects.isValid(subject))
        .forEach(subject -> fields.error("exempt", Quoted.of(subject) + " is not a valid subject"));
    List<Quota> quotas = new ArrayList<>();
    for (ConfigValue entry : fields.list("limits").map(ConfigList::values).orElse(List.of())) {
      if (entry instanceof ConfigMap map) {
        quotas.add(quota(ConfigFields.of(map, problems)));
      } else {
        problems.error(
            entry.position(), "a limit is a map such as { user: a, messages_per_second: 100 }");
      }
    }
    return new QuotaOptions(slowFor, exempt, List.copyOf(quotas));
  }

  private static Quota quota(ConfigFields fields) {
    Optional<String> account = fields.text("account");
    // In operator mode an account comes with its first client, so a key is not looked up.
    if (account.filter(name -> !name.matches("\\*|A[A-Z2-7]{55}")).isPresent()) {
      fields.account("account");
    }
    Optional<String> user = fields.text("user");
    user.ifPresent(
        name -> LookAlikes.refuseInRule(name, fields.positionOf("user"), fields.problems()));
    Optional<String> address = fields.text("address").map(text -> network(text, fields));
    if (user.isPresent() && address.isPresent()) {
      fields.error("address", "a limit is for a user or for an address; write two limits");
    } else if (!fields.has("account", "user", "address")) {
      fields.error("account", "a limit needs account, user or address; \"*\" means each");
    }
    Quota quota =
        new Quota(
            user.isPresent() ? Kind.USER : address.isPresent() ? Kind.ADDRESS : Kind.ACCOUNT,
            user.or(() -> address).or(() -> account).orElse(Quota.ANY),
            account.orElse(Quota.ANY),
            fields.bool("shared").orElse(false),
            amount(fields, "messages_per_second", "bytes_per_second"),
            amount(fields, "stored_messages", "stored_bytes"),
            fields.texts("streams").orElse(List.of()));
    for (String stream : quota.streams()) {
      LookAlikes.refuseInRule(stream, fields.positionOf("streams"), fields.problems());
    }
    checkStorage(quota, fields);
    fields.finish();
    return quota;
  }

  private static void checkStorage(Quota quota, ConfigFields fields) {
    String key = fields.has("stored_bytes") ? "stored_bytes" : "stored_messages";
    if (!quota.stored().isSet()) {
      if (!quota.streams().isEmpty()) {
        fields.error("streams", "streams needs stored_messages or stored_bytes");
      }
    } else if (quota.kind() != Kind.ACCOUNT && quota.streams().isEmpty()) {
      fields.error(
          key, "a stream does not record who published; name the tenant's streams in streams");
    } else if ((quota.shared() || quota.kind() == Kind.ADDRESS)
        && quota.account().equals(Quota.ANY)) {
      fields.error(key, "name the account of the streams in account");
    }
  }

  private static String network(String text, ConfigFields fields) {
    if (text.equals(Quota.ANY)) {
      return text;
    }
    String block = text.contains("/") ? text : text + (text.contains(":") ? "/128" : "/32");
    if (!new Networks(List.of(block)).contain(block.substring(0, block.indexOf('/')))) {
      fields.error(
          "address", Quoted.of(text) + " is not an address or a network such as 10.0.0.0/8");
    }
    return block;
  }

  private static Quota.Amount amount(ConfigFields fields, String messages, String bytes) {
    return new Quota.Amount(
        positive(fields, messages, fields.integer(messages)),
        positive(fields, bytes, fields.size(bytes)));
  }

  private static long positive(ConfigFields fields, String key, OptionalLong value) {
    if (value.orElse(1) < 1) {
      fields.error(key, key + " is at least 1; leave it out for no limit");
    }
    return value.orElse(0);
  }

  @Override
  public ReloadPlan plan(QuotaOptions from, QuotaOptions to) {
    return from.equals(to) ? ReloadPlan.unchanged() : ReloadPlan.apply(() -> onChange.accept(to));
  }
}
