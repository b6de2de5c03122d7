package io.natrium.jetstream.objects;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The versions of one object.
 *
 * @param versions in the order in which they were current last
 * @param current null if the object is deleted, or was stored while versions were off
 * @param unversioned the object in that last case
 */
record History(List<Version> versions, @Nullable Version current, @Nullable Copy unversioned) {

  /** A version with the payload of its message. */
  record Copy(Version version, byte[] json) {}

  List<Version> former() {
    return versions.stream().filter(each -> !each.equals(current)).toList();
  }

  @Nullable Version withNuid(String nuid) {
    return versions.stream().filter(each -> each.nuid().equals(nuid)).findAny().orElse(null);
  }

  @Nullable Version withNumber(long number) {
    return versions.stream().filter(each -> each.number() == number).findAny().orElse(null);
  }

  /** Whether the object has this content at present. */
  boolean isCurrent(String nuid) {
    Version live = unversioned == null ? current : unversioned.version();
    return live != null && live.nuid().equals(nuid);
  }
}
