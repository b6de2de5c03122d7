package io.natrium.leafnode.config;

import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The version of a server. Immutable. */
public record Version(int major, int minor, int patch) {

  /** Older servers do not tell their version. */
  static final Version FIRST_TOLD = new Version(2, 8, 0);

  private static final Pattern FORM =
      Pattern.compile("v?(\\d{1,9})\\.(\\d{1,9})\\.(\\d{1,9})([-+].*)?");

  /** Reads a text such as {@code 2.10.4} or {@code v2.11.0-dev}; empty if it is no version. */
  public static Optional<Version> parse(String text) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches()) {
      return Optional.empty();
    }
    return Optional.of(
        new Version(
            Integer.parseInt(parts.group(1)),
            Integer.parseInt(parts.group(2)),
            Integer.parseInt(parts.group(3))));
  }

  public boolean isBefore(Version other) {
    return Arrays.compare(
            new int[] {major, minor, patch}, new int[] {other.major, other.minor, other.patch})
        < 0;
  }

  @Override
  public String toString() {
    return major + "." + minor + "." + patch;
  }
}
