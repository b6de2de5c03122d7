package io.natrium.jetstream.archive;

import io.natrium.jetstream.cold.ChunkObject;
import io.natrium.jetstream.cold.LedgerEntry;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An object whose name says how many bytes of a stream count for the limit of its account. Other
 * servers cannot tell that from a manifest, for which they may lack the key.
 *
 * @param generation of the manifest that it belongs to
 * @param lastId chunks with higher ids were uploaded later, and count too
 */
record UsageMarker(long generation, long bytes, long lastId) {

  private static final Pattern NAME =
      Pattern.compile("usage-(0[0-8][0-9]{18})-([0-9]{1,18})-([0-9a-f]{1,15})");

  static UsageMarker of(Manifest manifest) {
    boolean isDeleted = manifest.isDeleted();
    return new UsageMarker(
        manifest.lineage().generation(),
        isDeleted
            ? 0
            : manifest.chunks().stream()
                .mapToLong(chunk -> chunk.object().descriptor().length())
                .sum(),
        manifest.owned().stream()
            .filter(entry -> isDeleted || entry.state() != LedgerEntry.State.UPLOADING)
            .mapToLong(entry -> ChunkObject.idIn(entry.name()))
            .max()
            .orElse(0));
  }

  static Optional<UsageMarker> parse(String name) {
    return Optional.of(NAME.matcher(name))
        .filter(Matcher::matches)
        .map(
            parts ->
                new UsageMarker(
                    Long.parseLong(parts.group(1)),
                    Long.parseLong(parts.group(2)),
                    Long.parseLong(parts.group(3), 16)));
  }

  String name() {
    return String.format(Locale.ROOT, "usage-%020d-%d-%x", generation, bytes, lastId);
  }

  /** The bytes of one stream that count. */
  static long count(Listing stream) {
    UsageMarker newest =
        stream.sizes().keySet().stream()
            .flatMap(name -> parse(name).stream())
            .max(Comparator.comparingLong(UsageMarker::generation))
            .orElse(new UsageMarker(0, 0, 0));
    return newest.bytes
        + stream.chunks().stream()
            .filter(name -> ChunkObject.idIn(name) > newest.lastId)
            .mapToLong(name -> stream.sizes().getOrDefault(name, 0L))
            .sum();
  }
}
