package io.natrium.shared.raft;

import java.util.List;

/**
 * How a server becomes a member of a group. A member that the store has already ignores it.
 *
 * @param name unique among all groups that the cluster ever has
 * @param peers for a founder the first voters, the same on each of them. For a member that joins,
 *     every peer that may have the state: if all of them answer that they have nothing, the group
 *     begins empty. With no peers a member only waits for a leader
 * @param isFounder true if the group is new. False if the member joins or has lost its state; it
 *     then gets the state from the leader before it votes
 * @param preferred the founder that should lead first, empty for the first of the peers
 */
public record GroupSpec(String name, List<String> peers, boolean isFounder, String preferred) {

  /** Copies the peers. */
  public GroupSpec {
    peers = List.copyOf(peers);
  }
}
