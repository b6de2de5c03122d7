package io.natrium.shared.raft;

import static io.natrium.shared.raft.Simulator.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.raft.SimulatedMember.Store;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Groups whose stores have forgotten something. */
class RecoveryTest {

  private static final List<String> THREE = List.of("a", "b", "c");

  @AutoClose private final Simulator world = new Simulator(1);
  private final SimulatedMembers members = new SimulatedMembers(world);

  /** Also gives the members the time to store what they know of each other. */
  private void commit(String command) {
    members.awaitEverywhere((String) members.propose(command));
    world.pass(3 * SECOND);
  }

  private Store copy(String name) {
    return members.get(name).store.copy(world);
  }

  private void restartWith(Doubt doubt, String name, Store copy) {
    members
        .start(name, doubt == Doubt.EMPTY ? Store.empty(world) : copy, doubt == Doubt.RESTORED)
        .open(List.of(), false);
  }

  private void awaitState(String name, MemberState state) {
    world.await(name + " to be " + state, () -> members.get(name).state() == state);
  }

  private void assertStaysWithoutLeader() {
    world.pass(20 * SECOND);
    assertEquals(Optional.empty(), members.findLeader());
    assertEquals(List.of(), members.elections);
  }

  @ParameterizedTest
  @CsvSource({
    "EMPTY,true",
    "EMPTY,false",
    "OLD,true",
    "OLD,false",
    "RESTORED,true",
    "RESTORED,false"
  })
  void needsAnUncleanElectionWhenAMajorityHasForgotten(Doubt doubt, boolean isAllowed) {
    members.allowsUncleanElection = isAllowed;
    members.found("a", "b", "c");
    commit("1");
    Store ofA = copy("a");
    Store ofB = copy("b");
    commit("2");
    members.get("c").crash();
    commit("3");
    members.get("b").crash();
    restartWith(doubt, "a", ofA);
    restartWith(doubt, "b", ofB);
    members.restart("c");
    if (!isAllowed) {
      assertStaysWithoutLeader();
      assertEquals(MemberState.BLOCKED, members.get("c").state());
      members.allowsUncleanElection = true;
    }
    assertEquals("124", members.propose("4"));
    members.awaitEverywhere("124");
    assertEquals(1, members.elections.size());
    assertEquals(List.of(), members.divergences);
  }

  @Test
  void takesConsentOnlyForTheStoresThatAreLostThen() {
    members.allowsUncleanElection = false;
    members.found("a", "b", "c");
    commit("1");
    List<String> lost = List.of("a", "b");
    for (String expected : List.of("12", "122")) {
      members.elections.clear();
      members.get("c").group.acceptLoss(lost);
      world.pass(SECOND);
      lost.forEach(name -> members.restartOn(name, Store.empty(world)));
      assertStaysWithoutLeader();
      THREE.forEach(name -> assertEquals(lost, members.get(name).group.status().awaited()));
      members.get("c").group.acceptLoss(List.of("a"));
      assertStaysWithoutLeader();
      members.get("c").group.acceptLoss(List.of("b"));
      commit("2");
      assertEquals(expected, members.leader().text);
      assertEquals(1, members.elections.size());
      THREE.forEach(name -> assertEquals(List.of(), members.get(name).group.status().awaited()));
    }
  }

  @Test
  void electsOneOfTwoVotersCleanlyOnceTheyAreConfirmed() {
    members.allowsUncleanElection = false;
    members.found("a", "b");
    commit("1");
    members.restartOn("a", Store.empty(world));
    members.get("b").group.confirmVoters(List.of("a"));
    assertStaysWithoutLeader();
    members.get("b").group.confirmVoters(List.of("a", "b"));
    assertEquals("12", members.propose("2"));
    assertEquals(List.of(), members.elections);
  }

  @Test
  void goesOnAndReportsWhenAMajorityHasLostItsMemory() {
    members.allowsUncleanElection = false;
    List<Group> group =
        new ArrayList<>(
            THREE.stream()
                .map(
                    name ->
                        members.start(name, Store.empty(world), false).openInMemory(THREE, true))
                .toList());
    awaitLeaderOf(group);
    world.pass(3 * SECOND);
    for (int at = 0; at < 2; at++) {
      group.set(
          at, members.start(THREE.get(at), Store.empty(world), false).openInMemory(THREE, false));
    }
    world.await("the report", () -> members.elections.size() == 1);
    awaitLeaderOf(group.subList(2, 3));
  }

  @ParameterizedTest
  @EnumSource(names = {"EMPTY", "OLD", "RESTORED"})
  void waitsForTheIntactStoreAndLosesNothing(Doubt doubt) {
    members.found("a", "b", "c");
    commit("1");
    Store ofB = copy("b");
    commit("2");
    members.get("c").crash();
    commit("3");
    members.get("a").crash();
    restartWith(doubt, "b", ofB);
    members.restart("c");
    assertStaysWithoutLeader();
    members.restart("a");
    members.awaitEverywhere("123");
    assertEquals(List.of(), members.elections);
    assertEquals(List.of(), members.divergences);
  }

  /** The group moves to c while a is away. On its way back, b is empty and c is down. */
  private void moveAwayAndBack() {
    members.found("a", "b");
    commit("1");
    Store ofA = copy("a");
    members.restartOn("c", Store.empty(world));
    world.await(members.leader().group.addMember("c"));
    members.awaitEverywhere("1");
    world.await(members.leader().group.transferLeadership("c"));
    world.await("c to lead", () -> members.get("c").group.status().isLeader());
    for (String name : List.of("a", "b")) {
      world.await(members.leader().group.removeMember(name));
      members.get(name).crash();
    }
    commit("2");
    members.get("c").crash();
    members.restartOn("a", ofA);
    members.start("b", Store.empty(world), false).open(THREE, false);
    assertStaysWithoutLeader();
  }

  @Test
  void waitsForThePeerToWhichTheGroupHasMoved() {
    moveAwayAndBack();
    members.restart("c");
    for (String name : List.of("a", "b")) {
      world.await(members.leader().group.addMember(name));
    }
    members.awaitEverywhere("12");
    assertEquals(List.of(), members.elections);
    assertEquals(List.of(), members.divergences);
  }

  @ParameterizedTest
  @CsvSource({"'a,b',''", "'a,b,c',c"})
  void goesOnWithoutThatPeerOnceItIsGivenUp(String holders, String removed) {
    moveAwayAndBack();
    members.get("a").group.expectOnly(List.of(holders.split(",")), Set.of(removed));
    assertEquals("13", members.propose("3"));
    assertEquals(1, members.elections.size());
  }

  @Test
  void goesOnWithTheLearnerOfASoleVoterThatReturnsEmpty() {
    List<String> both = List.of("a", "b");
    members.found("a");
    commit("1");
    members.start("b", Store.empty(world), false).open(both, false);
    members.leader().group.addMember("b");
    for (int step = 0; members.get("b").state() != MemberState.FOLLOWER; step++) {
      assertTrue(step < 100_000, "b gets no snapshot");
      world.pass(SECOND / 10_000); // in steps too short for its promotion
    }
    members.start("a", Store.empty(world), false).open(both, false);
    assertStaysWithoutLeader();
    both.forEach(name -> members.get(name).group.expectOnly(both, Set.of()));
    assertEquals("12", members.propose("2"));
    members.awaitEverywhere("12");
    assertEquals(1, members.elections.size());
  }

  @Test
  void catchesUpWithOneOfTwoLeadersThatHaveGoneOnAlone() {
    members.found("a", "b");
    commit("1");
    world.cuts.addAll(List.of("ab", "ba"));
    world.pass(5 * SECOND);
    for (String name : List.of("a", "b")) {
      world.await(members.get(name).group.forceMembers(List.of(name)));
      awaitState(name, MemberState.LEADER);
    }
    world.pass(5 * SECOND);
    assertEquals(members.get("a").group.status().term(), members.get("b").group.status().term());
    members.start("c", Store.empty(world), false).open(THREE, false);
    List.of("a", "b").forEach(name -> members.get(name).group.addMember("c"));
    awaitState("c", MemberState.FOLLOWER);
    String leader = members.get("c").group.status().leader();
    for (int i = 0; i < 5000; i++) {
      world.pass(SECOND / 1000);
      assertEquals(leader, members.get("c").group.status().leader());
    }
    assertEquals("1", members.get("c").text);
  }

  @Test
  void goesOnWithoutAVoterThatOnlyRestoredStoresName() {
    members.found("a", "b", "c");
    commit("1");
    Store ofA = copy("a");
    Store ofB = copy("b");
    world.await(members.leader().group.removeMember("c"));
    members.get("c").crash();
    members.get("b").crash();
    restartWith(Doubt.RESTORED, "a", ofA);
    restartWith(Doubt.RESTORED, "b", ofB);
    assertStaysWithoutLeader();
    List<String> holders = List.of("a", "b");
    holders.forEach(name -> members.get(name).group.expectOnly(holders, Set.of()));
    commit("2");
    assertEquals("12", members.leader().text);
    assertEquals(1, members.elections.size());
    for (String name : holders) {
      assertEquals(
          holders,
          members.get(name).group.status().members().stream()
              .map(GroupStatus.Member::peer)
              .toList());
    }
  }

  @Test
  void electsCleanlyInANewGroupWhoseFoundersCameLate() {
    members.allowsUncleanElection = false;
    THREE.forEach(
        name -> members.start(name, Store.empty(world), false).open(THREE, name.equals("a")));
    members.get("a").group.confirmUnused(List.of("b"));
    assertStaysWithoutLeader(); // b and c may have committed without a, before c lost its store
    members.get("a").group.confirmUnused(List.of("b", "c"));
    commit("1");
    assertEquals(List.of(), members.elections);
  }

  @Test
  void electsCleanlyInAMemoryGroupThatHasWhollyRestarted() {
    members.allowsUncleanElection = false;
    for (boolean isFounder : List.of(true, false)) {
      awaitLeaderOf(
          THREE.stream()
              .map(
                  name ->
                      members.start(name, Store.empty(world), false).openInMemory(THREE, isFounder))
              .toList());
    }
    assertEquals(List.of(), members.elections);
  }

  private void awaitLeaderOf(List<Group> group) {
    world.await("a leader", () -> group.stream().anyMatch(Group::hasLease));
  }

  /** Lets some members apply what the lagging ones and an old store of c then replace. */
  private void diverge(List<String> ahead, List<String> lagging) {
    commit("1");
    lagging.forEach(name -> members.get(name).crash());
    Store old = copy("c");
    commit("2");
    ahead.forEach(name -> members.get(name).crash());
    members.restartOn("c", old);
    lagging.forEach(members::restart);
    commit("3");
    ahead.forEach(members::restart);
    ahead.forEach(name -> awaitState(name, MemberState.DIVERGED));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void keepsAConflictAcrossARestartAndReportsItOnce(boolean checkpoints) {
    members.found("a", "b", "c");
    diverge(List.of("a"), List.of("b"));
    assertEquals("134", members.propose("4"));
    if (checkpoints) {
      members.get("a").checkpoint();
    }
    world.cuts.addAll(List.of("ba", "ca"));
    members.restart("a");
    assertEquals(MemberState.DIVERGED, members.get("a").state());
    world.cuts.clear();
    world.pass(10 * SECOND);
    assertEquals("12", members.get("a").text);
    assertEquals(
        List.of(members.get("a").group.status().reason()),
        members.divergences.stream().map(Divergence::reason).toList());
  }

  @Test
  void replacesOneDivergedMemberAtATime() {
    members.found("a", "b", "c", "d", "e");
    List<String> diverged = new ArrayList<>(List.of("a", "b"));
    diverge(diverged, List.of("d", "e"));
    while (!diverged.isEmpty()) {
      Set<String> granted = new HashSet<>();
      for (int second = 0; second < 20; second++) {
        diverged.stream()
            .filter(name -> world.await(members.get(name).group.askForTurn()))
            .forEach(granted::add);
        world.pass(SECOND);
      }
      assertEquals(1, granted.size(), granted.toString());
      granted.forEach(name -> members.restartOn(name, Store.empty(world)));
      diverged.removeAll(granted);
    }
    members.awaitEverywhere("13");
  }

  @Test
  void stopsOnlyTheMemberThatViolatesAnInvariant() {
    members.found("a", "b", "c");
    List<Group> second =
        THREE.stream().map(name -> members.get(name).openInMemory(THREE, true)).toList();
    Group faulty = second.get(0);
    awaitLeaderOf(List.of(faulty));
    faulty.log().commit(faulty.log().last().index() + 100);
    awaitLeaderOf(second.subList(1, 3));
    GroupStatus status = faulty.handle().status();
    assertEquals(MemberState.FAILED, status.state());
    assertTrue(status.reason().contains("has committed entry"), status.reason());
    commit("1");
    assertEquals("a", members.leader().name());
  }
}
