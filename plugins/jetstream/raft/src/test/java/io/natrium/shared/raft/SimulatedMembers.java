package io.natrium.shared.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.shared.raft.SimulatedMember.Store;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The latest process of each member, and what they have reported. Owner: the thread of the test.
 */
final class SimulatedMembers implements UncleanElection.Policy {

  final List<UncleanElection> elections = new ArrayList<>();
  final List<Divergence> divergences = new ArrayList<>();
  boolean allowsUncleanElection = true;

  private final Simulator world;
  private final Map<String, SimulatedMember> members = new TreeMap<>();

  SimulatedMembers(Simulator world) {
    this.world = world;
  }

  /** Founds the group, which the first member leads. */
  void found(String... names) {
    List.of(names)
        .forEach(name -> start(name, Store.empty(world), false).open(List.of(names), true));
    assertEquals(names[0], leader().name());
  }

  SimulatedMember get(String name) {
    return members.get(name);
  }

  /** Replaces a process by one that has not opened its member yet. */
  SimulatedMember start(String name, Store store, boolean isRestored) {
    if (members.containsKey(name)) {
      get(name).crash();
    }
    try {
      members.put(
          name,
          new SimulatedMember(
              world,
              name,
              store,
              host -> {
                host.uncleanElections(this);
                if (isRestored) {
                  host.restoredFromBackup();
                }
              }));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return get(name);
  }

  void restart(String name) {
    restartOn(name, get(name).store);
  }

  void restartOn(String name, Store store) {
    start(name, store, false).open(List.of(), false);
  }

  Optional<SimulatedMember> findLeader() {
    return members.values().stream()
        .filter(each -> each.isUp() && each.group.status().isLeader())
        .findAny();
  }

  SimulatedMember leader() {
    world.await("a leader", () -> findLeader().isPresent());
    return findLeader().orElseThrow();
  }

  /** Appends to the text, and returns that. */
  Object propose(String command) {
    return world.await(leader().group.propose(command.getBytes(UTF_8)));
  }

  /** Waits until each running member is current and has a text. */
  void awaitEverywhere(String text) {
    world.await(
        text,
        () ->
            members.values().stream()
                .filter(SimulatedMember::isUp)
                .allMatch(each -> each.text.equals(text) && !each.group.status().isCatchingUp()));
  }

  @Override
  public boolean isAllowed() {
    return allowsUncleanElection;
  }

  @Override
  public void held(UncleanElection election) {
    elections.add(election);
  }

  @Override
  public void diverged(Divergence divergence) {
    divergences.add(divergence);
  }
}
