package io.natrium.shared.raft;

import io.microraft.MembershipChangeMode;
import io.microraft.RaftEndpoint;
import io.microraft.model.RaftModelFactory;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.TriggerLeaderElectionRequest;
import io.microraft.model.message.VoteRequest;
import io.microraft.model.message.VoteResponse;
import io.microraft.persistence.RestoredRaftState;
import io.natrium.shared.raft.PeerMessage.Append;
import io.natrium.shared.raft.PeerMessage.Ballot;
import io.natrium.shared.raft.PeerMessage.Step;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Translates between the types of this package and those of MicroRaft. Immutable. */
final class RaftModels {

  private record Endpoint(String id) implements RaftEndpoint {
    @Override
    public Object getId() {
      return id;
    }
  }

  /** Stands where the library wants a member and none is meant. */
  private static final Endpoint NOBODY = new Endpoint("");

  private final RaftModelFactory factory = new DefaultRaftModelFactory();
  private final String group;

  RaftModels(String group) {
    this.group = group;
  }

  static RaftEndpoint endpoint(String peer) {
    return new Endpoint(peer);
  }

  /** The peer id, empty for null. */
  static String id(RaftEndpoint endpoint) {
    return endpoint == null ? "" : (String) endpoint.getId();
  }

  private static List<RaftEndpoint> endpoints(List<String> peers) {
    return peers.isEmpty() ? List.of(NOBODY) : peers.stream().map(RaftModels::endpoint).toList();
  }

  private static List<String> ids(Collection<RaftEndpoint> endpoints) {
    return endpoints.stream().filter(each -> !each.equals(NOBODY)).map(RaftModels::id).toList();
  }

  static Members members(Collection<RaftEndpoint> all, Collection<RaftEndpoint> voters) {
    return new Members(ids(all), ids(all.stream().filter(voters::contains).toList()));
  }

  private RaftGroupMembersView view(long index, Members members) {
    return factory
        .createRaftGroupMembersViewBuilder()
        .setLogIndex(index)
        .setMembers(endpoints(members.all()))
        .setVotingMembers(endpoints(members.voters()))
        .build();
  }

  /**
   * The applied entries become a snapshot without content. The group has no initial members,
   * because the library never lets one of those return as a learner.
   */
  RestoredRaftState restored(String self, GroupLog log) {
    LogPosition applied = log.applied();
    return new RestoredRaftState(
        factory
            .createRaftEndpointPersistentStateBuilder()
            .setLocalEndpoint(endpoint(self))
            .setVoting(log.members().voters().contains(self))
            .build(),
        view(0, Members.of(List.of())),
        factory
            .createRaftTermPersistentStateBuilder()
            .setTerm(log.term())
            .setVotedFor(log.vote().isEmpty() ? null : endpoint(log.vote()))
            .build(),
        factory
            .createSnapshotEntryBuilder()
            .setIndex(applied.index())
            .setTerm(applied.term())
            .setSnapshotChunks(List.of())
            .setGroupMembersView(view(applied.index(), log.members()))
            .build(),
        entries(log.stored().queue()));
  }

  private List<LogEntry> entries(Collection<Entry> entries) {
    List<LogEntry> all = new ArrayList<>(entries.size());
    for (Entry entry : entries) {
      all.add(
          factory
              .createLogEntryBuilder()
              .setIndex(entry.index())
              .setTerm(entry.position.term())
              .setOperation(entry.members == null ? entry : change(entry.members))
              .build());
    }
    return all;
  }

  /** Names no member, or the library would end a node that was removed and has been added again. */
  private UpdateRaftGroupMembersOp change(Members members) {
    return factory
        .createUpdateRaftGroupMembersOpBuilder()
        .setMembers(endpoints(members.all()))
        .setVotingMembers(endpoints(members.voters()))
        .setEndpoint(NOBODY)
        .setMode(MembershipChangeMode.ADD_LEARNER)
        .build();
  }

  /**
   * Translates an entry that the library appends.
   *
   * @param proposed the body, if this member makes the entry
   */
  static Entry entry(LogEntry entry, Body proposed) {
    if (entry.getOperation() instanceof Entry received) {
      return received;
    }
    LogPosition position = new LogPosition(entry.getTerm(), entry.getIndex());
    return entry.getOperation() instanceof UpdateRaftGroupMembersOp change
        ? new Entry(position, members(change.getMembers(), change.getVotingMembers()), Body.EMPTY)
        : new Entry(position, null, proposed);
  }

  RaftMessage request(String sender, Append append) {
    return factory
        .createAppendEntriesRequestBuilder()
        .setGroupId(group)
        .setSender(endpoint(sender))
        .setTerm(append.term())
        .setPreviousLogTerm(append.previous().term())
        .setPreviousLogIndex(append.previous().index())
        .setCommitIndex(append.committed())
        .setLogEntries(entries(append.entries()))
        .build();
  }

  RaftMessage success(String sender, int term, long index) {
    return factory
        .createAppendEntriesSuccessResponseBuilder()
        .setGroupId(group)
        .setSender(endpoint(sender))
        .setTerm(term)
        .setLastLogIndex(index)
        .build();
  }

  RaftMessage message(String peer, Ballot ballot) {
    RaftEndpoint sender = endpoint(peer);
    int term = ballot.term();
    LogPosition last = ballot.last();
    return switch (ballot.step()) {
      case PRE_VOTE ->
          factory
              .createPreVoteRequestBuilder()
              .setGroupId(group)
              .setSender(sender)
              .setTerm(term)
              .setLastLogTerm(last.term())
              .setLastLogIndex(last.index())
              .build();
      case PRE_VOTE_ANSWER ->
          factory
              .createPreVoteResponseBuilder()
              .setGroupId(group)
              .setSender(sender)
              .setTerm(term)
              .setGranted(ballot.flag())
              .build();
      case VOTE ->
          factory
              .createVoteRequestBuilder()
              .setGroupId(group)
              .setSender(sender)
              .setTerm(term)
              .setLastLogTerm(last.term())
              .setLastLogIndex(last.index())
              .setSticky(ballot.flag())
              .build();
      case VOTE_ANSWER ->
          factory
              .createVoteResponseBuilder()
              .setGroupId(group)
              .setSender(sender)
              .setTerm(term)
              .setGranted(ballot.flag())
              .build();
      case TAKE_OVER ->
          factory
              .createTriggerLeaderElectionRequestBuilder()
              .setGroupId(group)
              .setSender(sender)
              .setTerm(term)
              .setLastLogTerm(last.term())
              .setLastLogIndex(last.index())
              .build();
    };
  }

  /** Translates a message of an election; null for any other message. */
  static Ballot ballot(RaftMessage message) {
    int term = message.getTerm();
    if (message instanceof PreVoteRequest request) {
      return new Ballot(
          term,
          Step.PRE_VOTE,
          new LogPosition(request.getLastLogTerm(), request.getLastLogIndex()),
          true);
    } else if (message instanceof VoteRequest request) {
      return new Ballot(
          term,
          Step.VOTE,
          new LogPosition(request.getLastLogTerm(), request.getLastLogIndex()),
          request.isSticky());
    } else if (message instanceof TriggerLeaderElectionRequest request) {
      return new Ballot(
          term,
          Step.TAKE_OVER,
          new LogPosition(request.getLastLogTerm(), request.getLastLogIndex()),
          false);
    } else if (message instanceof PreVoteResponse answer) {
      return new Ballot(term, Step.PRE_VOTE_ANSWER, LogPosition.NONE, answer.isGranted());
    } else if (message instanceof VoteResponse answer) {
      return new Ballot(term, Step.VOTE_ANSWER, LogPosition.NONE, answer.isGranted());
    }
    return null;
  }
}
