package io.natrium.jetstream.host;

import static org.junit.jupiter.api.Assertions.fail;

import io.natrium.jetstream.host.Coverage.Event;
import io.natrium.shared.raft.Divergence;
import io.natrium.shared.raft.UncleanElection;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * What the servers report about lost data, and their {@code unclean_leader_election}. Owner: the
 * thread of the test.
 */
@NullMarked
final class LossReports {

  boolean allowsUncleanElection;

  /** Whether the operator has accepted a loss, or removed a peer, since {@link #clear}. */
  boolean hasConsent;

  private final SimulatedWorld world;

  /** The streams that reports have named; an empty name for the meta group. */
  private final Set<String> reported = new HashSet<>();

  /** The servers that have reported a loss because all other voters were removed. */
  private final Set<String> survivors = new HashSet<>();

  LossReports(SimulatedWorld world) {
    this.world = world;
  }

  /**
   * The policy of a server.
   *
   * @param isLastVoter whether the operator has removed the servers of all other voters of the
   *     stream, which gives up their messages whatever the option says
   */
  UncleanElection.Policy of(String server, BooleanSupplier isLastVoter) {
    return new UncleanElection.Policy() {
      @Override
      public boolean isAllowed() {
        return allowsUncleanElection;
      }

      @Override
      public void held(UncleanElection election) {
        add(Event.UNCLEAN_ELECTION, election.stream(), server + " reports " + election);
        if (election.stream().equals(SimulatedServer.STREAM) && isLastVoter.getAsBoolean()) {
          survivors.add(server);
        } else if (!allowsUncleanElection && !hasConsent) {
          world.after(0, () -> fail("an unclean election without consent"));
        }
      }

      @Override
      public void diverged(Divergence divergence) {
        add(Event.CONFLICT_DETECTED, divergence.stream(), server + " reports " + divergence);
      }
    };
  }

  private void add(Event event, String stream, String line) {
    world.note(line);
    world.coverage.add(event);
    reported.add(stream);
  }

  boolean concernStream() {
    return reported.contains(SimulatedServer.STREAM);
  }

  boolean concernMeta() {
    return reported.contains("");
  }

  boolean hasOutlivedRemovedVoters(String server) {
    return survivors.contains(server);
  }

  void clear() {
    hasConsent = false;
    survivors.clear();
    reported.clear();
  }
}
