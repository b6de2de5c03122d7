package io.natrium.kernel.options;

import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.ReloadPlan;
import io.natrium.spi.nkey.AllowedAlgorithms;
import io.natrium.spi.wire.Quoted;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Reads {@code allowed_algorithms}. Runs on the conductor. */
@NullMarked
public final class AlgorithmsSection implements ConfigSection<AllowedAlgorithms> {

  private static final String KEY = AllowedAlgorithms.SECTION;
  private static final String JWT_V1 = "ed25519";
  private static final String JWT_V2 = "ed25519-nkey";
  private static final Set<String> POST_QUANTUM = Set.of("ML-DSA-44", "ML-DSA-65", "ML-DSA-87");

  private record Listed(List<String> names) implements AllowedAlgorithms {}

  @Override
  public String name() {
    return KEY;
  }

  @Override
  public Set<String> keys() {
    return Set.of(KEY);
  }

  @Override
  public AllowedAlgorithms defaults() {
    return AllowedAlgorithms.ALL;
  }

  @Override
  public AllowedAlgorithms read(ConfigFields fields, Problems problems) {
    return fields
        .texts("allowed_algorithms")
        .map(written -> read(written, fields))
        .orElse(AllowedAlgorithms.ALL);
  }

  private static AllowedAlgorithms read(List<String> written, ConfigFields fields) {
    Set<String> names = new LinkedHashSet<>();
    for (String name : written) {
      if (name.equalsIgnoreCase(JWT_V1) || name.equalsIgnoreCase(JWT_V2)) {
        names.add(name.toLowerCase(Locale.ROOT));
      } else if (POST_QUANTUM.contains(name)) {
        names.add(name);
      } else {
        fields.error(KEY, "unsupported algorithm " + Quoted.of(name) + " in " + KEY);
      }
    }
    if (written.isEmpty()) {
      fields.error(KEY, KEY + " cannot be empty");
    } else if (POST_QUANTUM.containsAll(written)) {
      fields.error(
          KEY,
          "post-quantum keys (%s) are not supported, so %s needs \"%s\""
              .formatted(String.join(", ", names), KEY, JWT_V2));
    }
    if (names.contains(JWT_V1)) {
      names.add(JWT_V2);
    }
    return new Listed(List.copyOf(names));
  }

  @Override
  public ReloadPlan plan(AllowedAlgorithms from, AllowedAlgorithms to) {
    // Authenticators read the list in force, so there is nothing to commit.
    return Set.copyOf(from.names()).equals(Set.copyOf(to.names()))
        ? ReloadPlan.unchanged()
        : new ReloadPlan.Apply(() -> {}, true);
  }
}
