package io.natrium.kernel.permission;

import io.natrium.spi.account.ConfiguredUsers;
import io.natrium.spi.account.OperatorMode;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigList;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.config.ConfigValue;
import io.natrium.spi.config.ConfigView;
import io.natrium.spi.config.LookAlikes;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.ReloadPlan;
import io.natrium.spi.subject.Subjects;
import io.natrium.spi.wire.Quoted;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Reads {@code verified_sender}. Runs on the conductor. */
@NullMarked
public final class SenderSection implements ConfigSection<List<SenderSection.Entry>> {

  private static final String KEY = "verified_sender";

  /**
   * One entry of the list.
   *
   * @param leafUsers the users of the leaf nodes whose senders are kept
   * @param trustsRemotes whether those of the account's leaf node remotes are kept
   */
  public record Entry(
      String account, List<String> subjects, List<String> leafUsers, boolean trustsRemotes) {}

  private final Consumer<SenderRules> onChange;

  public SenderSection(Consumer<SenderRules> onChange) {
    this.onChange = onChange;
  }

  @Override
  public String name() {
    return KEY;
  }

  @Override
  public Set<String> keys() {
    return Set.of(KEY);
  }

  @Override
  public List<Entry> defaults() {
    return List.of();
  }

  @Override
  public List<Entry> read(ConfigFields fields, Problems problems) {
    List<Entry> entries = new ArrayList<>();
    for (ConfigValue item :
        fields.list("verified_sender").map(ConfigList::values).orElse(List.of())) {
      if (item instanceof ConfigMap block) {
        entries.add(readEntry(ConfigFields.of(block, problems)));
      } else {
        fields.error(
            KEY,
            "an entry of verified_sender is a block, like { account: SHOP, subjects: [\"orders.>\"] }");
      }
    }
    return List.copyOf(entries);
  }

  private static Entry readEntry(ConfigFields fields) {
    if (!fields.has("subjects")) {
      fields.error("subjects", "an entry of verified_sender needs subjects");
    }
    Entry entry =
        new Entry(
            fields.text("account").orElse(Grant.GLOBAL_ACCOUNT),
            fields.texts("subjects").orElse(List.of()),
            fields.texts("trusted_leaf_users").orElse(List.of()),
            fields.bool("trust_remotes").orElse(false));
    for (String subject : entry.subjects()) {
      LookAlikes.refuseInRule(subject, fields.positionOf("subjects"), fields.problems());
      if (!Subjects.isValid(subject)) {
        fields.error("subjects", Quoted.of(subject) + " is not a valid subject");
      }
    }
    if (entry.leafUsers().contains("")) {
      fields.error("trusted_leaf_users", "a trusted leaf node needs a user with a name");
    }
    fields.finish();
    return entry;
  }

  @Override
  public void check(List<Entry> own, ConfigView all, Problems problems) {
    if (own.isEmpty()) {
      return;
    }
    ConfigFields root = ConfigFields.of(all.root(), problems);
    Position place = root.positionOf(KEY);
    if (root.bool("no_header_support").orElse(false)) {
      problems.error(place, "verified_sender needs headers; remove no_header_support");
    }
    boolean isOperated =
        all.section(OperatorMode.SECTION, OperatorMode.class)
            .filter(OperatorMode::isOn)
            .isPresent();
    Optional<ConfiguredUsers> accounts =
        all.section(ConfiguredUsers.SECTION, ConfiguredUsers.class);
    for (Entry entry : own) {
      String named = "verified_sender names the account " + Quoted.of(entry.account());
      if (isOperated && !entry.account().matches("A[A-Z2-7]{55}")) {
        problems.error(place, named + ", but operator mode needs the account's public key");
      } else if (!isOperated
          && accounts.flatMap(known -> known.account(entry.account())).isEmpty()) {
        problems.advice(place, named + ", which does not exist unless a plugin adds it");
      }
    }
  }

  @Override
  public ReloadPlan plan(List<Entry> from, List<Entry> to) {
    return from.equals(to)
        ? ReloadPlan.unchanged()
        : ReloadPlan.apply(() -> onChange.accept(new SenderRules(to)));
  }
}
