package io.natrium.jetstream.cold;

/** What the leader of a stream has last found out about its right to its objects. */
public enum Standing {
  /** The archive has not answered yet. */
  UNKNOWN,
  /** The newest manifest is its own. Only an owner writes to the archive. */
  OWNER,
  /** The newest manifest is that of another copy of the stream. */
  COPY,
  /** The name of its archive leads to a place without its objects. */
  MISPLACED,
  /** No archive has that name. */
  UNCONFIGURED;

  /** Whether archived messages cannot be read until the configuration changes. */
  public boolean isCutOff() {
    return this == MISPLACED || this == UNCONFIGURED;
  }
}
