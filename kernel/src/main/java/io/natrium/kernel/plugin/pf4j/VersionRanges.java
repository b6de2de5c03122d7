package io.natrium.kernel.plugin.pf4j;

import org.pf4j.VersionManager;

/** Compares versions with ranges through PF4J. Thread: any. */
final class VersionRanges {

  private final VersionManager versions;

  VersionRanges(VersionManager versions) {
    this.versions = versions;
  }

  /**
   * Whether a version is in a range.
   *
   * @throws IllegalArgumentException if one of them cannot be read
   */
  boolean allows(String range, String version) {
    try {
      return versions.checkVersionConstraint(version, range.strip());
    } catch (RuntimeException e) {
      throw new IllegalArgumentException("'" + range + "' or '" + version + "' cannot be read", e);
    }
  }

  /** The same for {@code Plugin-Requires}, where PF4J takes a bare version as a minimum. */
  boolean allowsSpi(String range, String version) {
    return allows(
        range.strip().matches("\\d+\\.\\d+\\.\\d+") ? ">=" + range.strip() : range, version);
  }
}
