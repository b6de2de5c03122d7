package io.natrium.jetstream.archive;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.natrium.jetstream.cold.Buckets;
import io.natrium.jetstream.cold.Lineage;
import io.natrium.shared.log.encryption.Encryption;
import io.natrium.spi.store.Archive;
import io.natrium.spi.store.ConditionalWrites.Version;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The objects of one stream in one archive. A reload does not redirect it, so a check and the write
 * that depends on it reach the same bucket. Thread: any.
 */
public final class Folder {

  /** The name of the owner record. Its text is the name of the newest manifest. */
  static final String OWNER = "owner";

  /** The owner is checked again after so many deletions. */
  static final int DELETIONS_PER_CHECK = 128;

  /**
   * The ID is in the name, so two servers that begin at once give the place two, and neither is
   * lost.
   */
  private static final String ID = "archive-id-";

  private static final Pattern OBJECT = Pattern.compile("([0-9a-f]{24}/[0-9a-f-]{36}/)([^/]+)");
  private static final byte[] MARKER_CONTENT = {'\n'};
  private static final int TAKEOVER_ATTEMPTS = 4;

  private final Buckets buckets;
  private final String archive;
  private final Archive terms;
  private final String prefix;

  private Folder(Buckets all, String archive, Archive terms, String prefix) {
    buckets = all.pinnedTo(terms);
    this.archive = archive;
    this.terms = terms;
    this.prefix = prefix;
  }

  /** Empty if no archive has the name. */
  public static Optional<Folder> open(Buckets buckets, String archive, String prefix) {
    return buckets.find(archive).map(terms -> new Folder(buckets, archive, terms, prefix));
  }

  /**
   * Sorts the objects of an archive by the prefixes of their streams, and leaves out all others.
   */
  public static Map<String, Listing> byStream(Map<String, Long> sizes) {
    Map<String, Listing> streams = new TreeMap<>();
    sizes.forEach(
        (name, size) -> {
          Matcher parts = OBJECT.matcher(name);
          if (parts.matches()) {
            streams
                .computeIfAbsent(
                    parts.group(1), any -> new Listing(Optional.empty(), new TreeMap<>()))
                .sizes()
                .put(parts.group(2), size);
          }
        });
    return streams;
  }

  String archive() {
    return archive;
  }

  Archive terms() {
    return terms;
  }

  String prefix() {
    return prefix;
  }

  boolean keepsRecord() {
    return terms.store().conditionalWrites().isPresent();
  }

  private CompletableFuture<Optional<Version>> record() {
    return keepsRecord()
        ? buckets.read(archive, prefix + OWNER)
        : completedFuture(Optional.empty());
  }

  /** Lists all objects. */
  public CompletableFuture<Listing> listAll() {
    return record().thenCompose(record -> list(record, ""));
  }

  /** Finds the newest manifest. The listing also shows one that was written without the record. */
  public CompletableFuture<Listing> listManifests() {
    return findOwner(name -> false);
  }

  /** Finds the newest manifest, without a listing if the owner record names an expected one. */
  CompletableFuture<Listing> findOwner(Predicate<String> isExpected) {
    return record()
        .thenCompose(
            record ->
                record.map(Version::text).filter(isExpected).isPresent()
                    ? completedFuture(new Listing(record, new TreeMap<>()))
                    : list(record, Lineage.MANIFEST));
  }

  private CompletableFuture<Listing> list(Optional<Version> record, String start) {
    return buckets
        .list(archive, prefix + start)
        .thenApply(
            found -> {
              NavigableMap<String, Long> sizes = new TreeMap<>();
              found.forEach((name, size) -> sizes.put(name.substring(prefix.length()), size));
              return new Listing(record, sizes);
            });
  }

  /** The IDs of the bucket and prefix. */
  CompletableFuture<List<String>> ids() {
    return buckets
        .list(archive, ID)
        .thenApply(
            found -> found.keySet().stream().map(name -> name.substring(ID.length())).toList());
  }

  /**
   * Takes one of the {@link #ids}, or stores the first. It is read back, so that credentials that
   * cannot read archive nothing.
   */
  CompletableFuture<String> identify(List<String> ids, RandomGenerator random) {
    String id =
        ids.isEmpty() ? new UUID(random.nextLong(), random.nextLong()).toString() : ids.get(0);
    CompletableFuture<Void> stored =
        ids.isEmpty() ? buckets.put(archive, ID + id, MARKER_CONTENT) : completedFuture(null);
    return stored.thenCompose(done -> buckets.get(archive, ID + id, 0, 1)).thenApply(content -> id);
  }

  CompletableFuture<Void> put(String name, byte[] content) {
    return buckets.put(archive, prefix + name, content);
  }

  CompletableFuture<Void> put(UsageMarker marker) {
    return put(marker.name(), MARKER_CONTENT);
  }

  /** Reads the newest manifest of a listing that has one. */
  public CompletableFuture<Manifest> read(Listing listing, Encryption encryption) {
    String name = Collections.max(listing.manifests());
    int size = (int) Math.min(listing.sizes().getOrDefault(name, 0L), Integer.MAX_VALUE);
    CompletableFuture<byte[]> content =
        size == 0 ? completedFuture(new byte[0]) : buckets.get(archive, prefix + name, 0, size);
    return content.thenCompose(all -> buckets.work(() -> Manifest.read(all, encryption)));
  }

  /**
   * Writes the owner record and a manifest.
   *
   * @param before what the right to write it was concluded from
   * @return whether it is the newest manifest afterwards
   */
  public CompletableFuture<Boolean> publish(
      Manifest manifest, Listing before, Encryption encryption) {
    String name = manifest.lineage().manifest();
    return claim(name, before.record(), TAKEOVER_ATTEMPTS)
        .thenCompose(isClaimed -> isClaimed ? write(manifest, encryption) : completedFuture(false));
  }

  private CompletableFuture<Boolean> write(Manifest manifest, Encryption encryption) {
    String name = manifest.lineage().manifest();
    CompletableFuture<Void> counted =
        manifest.isDeleted() ? put(UsageMarker.of(manifest)) : completedFuture(null);
    return counted
        .thenCompose(done -> buckets.work(() -> manifest.write(encryption)))
        .thenCompose(content -> put(name, content))
        .thenCompose(written -> findOwner(name::equals))
        .thenApply(after -> after.newest().equals(name));
  }

  private CompletableFuture<Boolean> claim(String name, Optional<Version> expected, int attempts) {
    if (!keepsRecord()) {
      return completedFuture(true);
    }
    return buckets
        .replace(archive, prefix + OWNER, expected, name)
        .thenCompose(
            isReplaced ->
                isReplaced
                    ? completedFuture(true)
                    : record().thenCompose(found -> reclaim(name, found, attempts - 1)));
  }

  /**
   * A repeated request meets its own first attempt, and a takeover may meet one more manifest of
   * the former owner.
   */
  private CompletableFuture<Boolean> reclaim(String name, Optional<Version> found, int attempts) {
    String recorded = found.map(Version::text).orElse("");
    return attempts > 0 && found.isPresent() && Lineage.epochOf(recorded) < Lineage.epochOf(name)
        ? claim(name, found, attempts)
        : completedFuture(recorded.equals(name));
  }

  /** Deletes objects. The caller has just checked the owner. */
  CompletableFuture<Void> delete(Collection<String> names) {
    return buckets.deleteAll(archive, names.stream().map(prefix::concat).toList());
  }

  /**
   * Deletes objects, the last one after all others, for as long as the newest manifest passes a
   * test; false if it has stopped.
   */
  public CompletableFuture<Boolean> deleteWhile(Predicate<String> isOwner, List<String> names) {
    CompletableFuture<Boolean> done = completedFuture(true);
    for (int at = 0; at < names.size(); ) {
      List<String> some =
          names.subList(at, Math.max(at + 1, Math.min(at + DELETIONS_PER_CHECK, names.size() - 1)));
      done = done.thenCompose(goesOn -> goesOn ? deleteIf(isOwner, some) : completedFuture(false));
      at += some.size();
    }
    return done;
  }

  private CompletableFuture<Boolean> deleteIf(Predicate<String> isOwner, List<String> names) {
    return listManifests()
        .thenCompose(
            found ->
                isOwner.test(found.newest())
                    ? delete(names).thenApply(gone -> true)
                    : completedFuture(false));
  }
}
