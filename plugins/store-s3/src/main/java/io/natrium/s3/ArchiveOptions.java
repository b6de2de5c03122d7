package io.natrium.s3;

import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.store.Archive;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The block of one archive; see {@link Archive}. Immutable. */
record ArchiveOptions(
    Place place,
    Map<String, Long> accounts,
    int chunkSize,
    Duration uploadDelay,
    Duration sweepInterval,
    Duration deleteAfter) {

  private static final long MIN_CHUNK = 16 << 10;
  private static final long MAX_CHUNK = 128 << 20;
  private static final Duration MAX_DURATION = Duration.ofDays(365);

  static ArchiveOptions read(ConfigFields fields, Map<String, String> environment) {
    long chunkSize = fields.size("chunk_size").orElse(16 << 20);
    if (chunkSize < MIN_CHUNK || chunkSize > MAX_CHUNK) {
      fields.error("chunk_size", "chunk_size is from 16KB to 128MB");
    }
    Duration deleteAfter = fields.duration("delete_after").orElse(Archive.DELETE_AFTER);
    if (deleteAfter.isNegative() || deleteAfter.compareTo(MAX_DURATION) > 0) {
      fields.error(
          "delete_after", "delete_after is a duration from \"0s\" to a year, such as \"24h\"");
    }
    return new ArchiveOptions(
        Place.read(fields, environment),
        accounts(fields),
        (int) chunkSize,
        duration(fields, "upload_delay", Duration.ofSeconds(10)),
        duration(fields, "sweep_interval", Duration.ofMinutes(10)),
        deleteAfter);
  }

  private static Duration duration(ConfigFields fields, String key, Duration otherwise) {
    Duration duration = fields.duration(key).orElse(otherwise);
    if (duration.toMillis() <= 0 || duration.compareTo(MAX_DURATION) > 0) {
      fields.error(key, key + " is a positive duration of up to a year, such as \"10s\"");
    }
    return duration;
  }

  private static Map<String, Long> accounts(ConfigFields fields) {
    Map<String, Long> accounts = new HashMap<>();
    if (!fields.has("accounts")) {
      fields.error(
          "accounts", "the archive needs accounts: those that may use it, or \"*\" for all");
    } else if (fields.value("accounts").orElseThrow() instanceof ConfigMap limits) {
      for (ConfigMap.Entry entry : limits.entries()) {
        // Alone in a map, because names of accounts that differ in case are different.
        ConfigMap alone = ConfigMap.builder(entry.keyPosition()).put(entry).build();
        long max = ConfigFields.of(alone, fields.problems()).size(entry.key()).orElse(0);
        if (max < -1) {
          fields.error("accounts", "the limit of an account is a size, or -1 for none");
        }
        accounts.put(entry.key(), max);
      }
    } else {
      fields.texts("accounts").orElse(List.of()).forEach(name -> accounts.put(name, -1L));
    }
    return Map.copyOf(accounts);
  }

  Function<Requests, Archive> prepare() throws IOException {
    return place
        .prepare()
        .andThen(
            store ->
                new Archive(store, accounts, chunkSize, uploadDelay, sweepInterval, deleteAfter));
  }
}
