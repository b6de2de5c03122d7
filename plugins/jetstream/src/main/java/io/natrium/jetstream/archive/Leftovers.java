package io.natrium.jetstream.archive;

import io.natrium.jetstream.cold.LedgerEntry;
import io.natrium.jetstream.cold.Lineage;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * The objects in the folder of a stream that no server is known to need or to delete.
 *
 * @param unowned the names of those that are proven to have no owner, in the order of their removal
 * @param unconfirmed chunks that the newest manifest does not mention. Its owner may have uploaded
 *     them since
 */
public record Leftovers(
    String prefix, Listing objects, List<String> unowned, List<String> unconfirmed) {

  /** Those beside the newest manifest, at a time in ns since 1970. */
  public static Leftovers of(Manifest newest, Listing objects, long now) {
    String prefix = newest.lineage().prefix();
    if (newest.isDeleted() && now >= newest.unused().due()) {
      return all(prefix, objects);
    }
    Set<String> known = newest.owned().stream().map(LedgerEntry::name).collect(Collectors.toSet());
    Set<String> strays = Set.copyOf(newest.unused().strays());
    List<String> others = objects.chunks().stream().filter(name -> !known.contains(name)).toList();
    return new Leftovers(
        prefix,
        objects,
        others.stream().filter(strays::contains).toList(),
        others.stream().filter(name -> !strays.contains(name)).toList());
  }

  /** Those in a folder without a manifest. If it has an owner record, that owner will write one. */
  public static Leftovers withoutManifest(String prefix, Listing objects) {
    return objects.newest().isEmpty()
        ? all(prefix, objects)
        : new Leftovers(prefix, objects, List.of(), objects.chunks());
  }

  /** All objects that a server has put into a folder. */
  public static Leftovers all(String prefix, Listing objects) {
    List<String> names = new ArrayList<>(objects.chunks());
    names.addAll(objects.bookkeeping());
    return new Leftovers(prefix, objects, names, List.of());
  }

  /** The whole name and the size of an object. */
  public String describe(String name) {
    return prefix + name + " " + objects.sizes().get(name);
  }

  /** Deletes the unowned objects; false if a takeover has stopped that. */
  public CompletableFuture<Boolean> remove(Folder folder) {
    String known = objects.newest();
    return folder.deleteWhile(
        newest ->
            newest.isEmpty() == known.isEmpty()
                && Lineage.epochOf(newest) == Lineage.epochOf(known),
        unowned);
  }
}
