package io.natrium.jetstream.cluster;

/**
 * What a server can ask the meta leader to decide. The arguments name a stream by {@link
 * StreamId#fields} unless they name a server. Names and arguments are part of the protocol between
 * releases.
 */
public enum Decision {
  /**
   * Checks and places a {@code config}, if possible in {@code cluster}; may be {@code pedantic}.
   */
  CREATE,
  /**
   * Changes the {@code config}; may be {@code pedantic}. Fewer replicas keep the {@code leader}.
   */
  UPDATE,
  DELETE,
  /** Assigns a {@code config} to the {@code peer} that restores it from a backup. */
  RESTORE,
  /**
   * Assigns a stream that its {@code peers} have and the meta state lacks: {@code config}, {@code
   * created}, {@code group}.
   */
  ADOPT,
  /** Gives a stream a new identity, because its only server has lost it at {@code revision}. */
  RENEW,
  /**
   * Gives the stream at {@code revision} to the {@code peer} that has the store of its only server.
   */
  CLAIM,
  /**
   * Ends the change of servers that the stream had at {@code revision}, with its leader's {@code
   * history}.
   */
  SETTLE,
  /** Gives the replica of a {@code peer} to another server. */
  REPLACE_PEER,
  /** Moves a stream away from a {@code peer}, to servers that also have {@code tags}. */
  MOVE,
  /** Moves the replica of a {@code peer} to the server {@code to}. */
  SHIFT,
  /** Returns a stream to the servers that it had before the change that is under way. */
  CANCEL,
  /** Moves all streams away from a {@code peer}. */
  EVACUATE_SERVER,
  /** Evacuates a {@code peer} and takes it out of the meta group. */
  REMOVE_SERVER,
  /** Deletes all streams of an {@code account}. */
  PURGE_ACCOUNT,
  /**
   * Records the durable consumers {@code put} of the stream {@code created}, and forgets those
   * {@code removed}.
   */
  RECORD_DURABLES
}
