package io.natrium.jetstream.archive;

import io.natrium.jetstream.cold.Catalog;
import io.natrium.jetstream.cold.Lineage;
import io.natrium.jetstream.cold.Location;
import java.util.List;

/** What a stream can show to prove that it owns its objects. Immutable. */
record Claim(Lineage lineage, Location location) {

  /** What follows from a look at the archive. */
  enum Verdict {
    OWNER,
    COPY,
    /** The bucket and prefix have another ID. */
    OTHER_PLACE,
    /** The archive lacks the manifest that the stream has last written, and has no later one. */
    NO_MANIFEST,
    /** Nothing is left of the stream there, and it needs nothing, so it may start again. */
    VACANT
  }

  /** How much of a stream's catalog an archive has. */
  enum Chunks {
    NONE_NEEDED,
    SOME_FOUND,
    NONE_FOUND
  }

  static Claim of(Catalog catalog) {
    return new Claim(catalog.lineage(), catalog.ledger().location());
  }

  /** Whether the stream is the owner if this is the newest manifest. */
  boolean covers(String newest) {
    int age = newest.compareTo(location.manifest());
    return !newest.isEmpty() && (age == 0 || age > 0 && lineage.hasMarkOf(newest));
  }

  /** With the marks that the stream has committed while a request was in flight. */
  Claim updated(Catalog catalog) {
    return new Claim(catalog.lineage(), location);
  }

  /** Whether a place with these IDs may be the stream's. */
  boolean fits(List<String> ids) {
    return location.id().isEmpty() || ids.contains(location.id());
  }

  Verdict judge(String newest, List<String> ids, Chunks chunks) {
    if (covers(newest)) {
      return Verdict.OWNER;
    }
    if (newest.compareTo(location.manifest()) > 0) {
      return Verdict.COPY;
    }
    if (!fits(ids)) {
      return Verdict.OTHER_PLACE;
    }
    boolean isFirst = location.manifest().isEmpty() && !lineage.isDisowned();
    if (chunks == Chunks.NONE_NEEDED && newest.isEmpty()) {
      return isFirst ? Verdict.OWNER : Verdict.VACANT;
    }
    // Release 0.3.0 began to upload before it had written its first manifest.
    return isFirst && location.id().isEmpty() && chunks == Chunks.SOME_FOUND
        ? Verdict.OWNER
        : Verdict.NO_MANIFEST;
  }
}
