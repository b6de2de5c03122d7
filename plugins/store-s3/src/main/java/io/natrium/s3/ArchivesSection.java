package io.natrium.s3;

import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.config.ConfigView;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.ReloadPlan;
import io.natrium.spi.store.Archive;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/** Reads {@code plugins.store-s3}; {@code onChange} takes the archives of a reload. */
record ArchivesSection(
    Consumer<Map<String, Function<Requests, Archive>>> onChange, Map<String, String> environment)
    implements ConfigSection<Map<String, ArchiveOptions>> {

  @Override
  public String name() {
    return "store-s3";
  }

  @Override
  public Set<String> keys() {
    return Set.of("plugins.store-s3");
  }

  @Override
  public Map<String, ArchiveOptions> defaults() {
    return Map.of();
  }

  @Override
  public Map<String, ArchiveOptions> read(ConfigFields fields, Problems problems) {
    Map<String, ArchiveOptions> all = new HashMap<>();
    for (ConfigMap.Entry entry : fields.block("archives").orElse(ConfigMap.empty()).entries()) {
      if (entry.key().matches("[\\w-]{1,64}") && entry.value() instanceof ConfigMap block) {
        ConfigFields archive = ConfigFields.of(block, problems);
        all.put(entry.key(), ArchiveOptions.read(archive, environment));
        archive.finish();
      } else {
        problems.error(
            entry.keyPosition(), "an archive is a block with a name of letters, digits, - and _");
      }
    }
    return Map.copyOf(all);
  }

  static Map<String, Function<Requests, Archive>> prepare(Map<String, ArchiveOptions> options)
      throws IOException {
    Map<String, Function<Requests, Archive>> prepared = new HashMap<>();
    for (Map.Entry<String, ArchiveOptions> each : options.entrySet()) {
      try {
        prepared.put(each.getKey(), each.getValue().prepare());
      } catch (IOException e) {
        throw new IOException("store-s3: archive " + each.getKey() + ": " + e.getMessage(), e);
      }
    }
    return prepared;
  }

  @Override
  public void test(Map<String, ArchiveOptions> own, ConfigView all, Problems problems) {
    try {
      prepare(own);
    } catch (IOException e) {
      problems.error(Position.none(), String.valueOf(e.getMessage()));
    }
  }

  @Override
  public ReloadPlan plan(Map<String, ArchiveOptions> from, Map<String, ArchiveOptions> to) {
    boolean readsFiles =
        to.values().stream()
            .anyMatch(it -> it.place() instanceof Bucket s3 && !s3.caFile().isEmpty());
    if (from.equals(to) && !readsFiles) {
      return ReloadPlan.unchanged();
    }
    try {
      Map<String, Function<Requests, Archive>> prepared = prepare(to);
      return ReloadPlan.apply(() -> onChange.accept(prepared));
    } catch (IOException e) {
      return ReloadPlan.reject(String.valueOf(e.getMessage()));
    }
  }
}
