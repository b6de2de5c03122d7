package io.natrium.jetstream.archive;

import io.natrium.jetstream.cold.ChunkObject;
import io.natrium.jetstream.cold.Lineage;
import io.natrium.spi.store.ConditionalWrites.Version;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;

/**
 * What an archive has of one stream at one moment.
 *
 * @param record the owner record, if there is one
 * @param sizes of the objects that were listed, by their names behind the prefix
 */
public record Listing(Optional<Version> record, NavigableMap<String, Long> sizes) {

  /**
   * The name of the newest manifest, which the owner record may only announce; empty if there is
   * none. Whoever has its mark is the owner.
   */
  public String newest() {
    String listed = manifests().stream().max(Comparator.naturalOrder()).orElse("");
    return recorded().compareTo(listed) > 0 ? recorded() : listed;
  }

  String recorded() {
    return record.map(Version::text).filter(Lineage::isManifest).orElse("");
  }

  /** The names of the manifests, oldest first. */
  public List<String> manifests() {
    return sizes.keySet().stream().filter(Lineage::isManifest).toList();
  }

  /** The names of the chunks. */
  public List<String> chunks() {
    return sizes.keySet().stream().filter(name -> name.startsWith(ChunkObject.NAME_START)).toList();
  }

  /**
   * The server's objects that are no chunks. The newest manifest is the last, since it proves the
   * right to delete the others.
   */
  public List<String> bookkeeping() {
    List<String> names =
        new ArrayList<>(
            sizes.keySet().stream()
                .filter(name -> UsageMarker.parse(name).isPresent() || name.equals(Folder.OWNER))
                .toList());
    names.addAll(manifests());
    return names;
  }

  boolean has(String name) {
    return sizes.containsKey(name);
  }
}
