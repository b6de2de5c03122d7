package io.natrium.jetstream.index;

/** The result of a lookup, which never waits for a disk. */
public enum Lookup {
  FOUND,
  ABSENT,
  /** The answer needs a load, or more work than one round allows. */
  PENDING;

  /** The result of a lookup that has finished. */
  public static Lookup of(boolean isFound) {
    return isFound ? FOUND : ABSENT;
  }
}
