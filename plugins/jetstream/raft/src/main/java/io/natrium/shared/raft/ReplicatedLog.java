package io.natrium.shared.raft;

import io.natrium.shared.log.DeferredFsync;
import io.natrium.shared.log.Packed;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.RecordType;
import io.natrium.shared.log.SealedChunk;
import io.natrium.shared.log.SealedRun;
import io.natrium.shared.log.chunk.ChunkIndex;
import io.natrium.shared.log.chunk.ChunkSubjects;
import io.natrium.shared.log.chunk.Codec;
import io.natrium.shared.raft.GroupJournal.Kind;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log of a shard in a cluster. A record of a stream with a group takes effect when a majority
 * has stored it. Other records pass through to the journal. Owner: the shard.
 */
public final class ReplicatedLog implements RecordLog {

  /** The number of the meta group's records; no stream has it. */
  static final long META = 0;

  private static final Logger LOG = LoggerFactory.getLogger(ReplicatedLog.class);

  private final RecordLog journal;
  private final GroupHost host;
  private final Function<Group, ReplicatedState> states;

  /** Numbers with records of a group whose first records are lost. */
  private final Set<Long> orphans = new HashSet<>();

  private final Dissolutions dissolutions = new Dissolutions();
  private Group[] groups = new Group[8];
  private Applier applier;
  private MachineState machine;
  private CompletableFuture<Void> metaDeleted = CompletableFuture.completedFuture(null);
  private volatile boolean hasMeta;
  private boolean isCheckpointing;
  private boolean isAlone;

  /**
   * Puts groups in front of a journal.
   *
   * @param states gives the state for the group of a stream; null if the recovery has not found the
   *     stream
   */
  public ReplicatedLog(RecordLog journal, GroupHost host, Function<Group, ReplicatedState> states) {
    this.journal = journal;
    this.host = host;
    this.states = states;
  }

  private Group find(long number) {
    return number < groups.length ? groups[(int) number] : null;
  }

  private List<Group> all() {
    return Arrays.stream(groups).filter(Objects::nonNull).toList();
  }

  /** Makes a group; null if it has no state. */
  private Group make(long number, String name) {
    Group group = new Group(host, journal, number, name);
    if (number == META) {
      machine = new MachineState();
      hasMeta = true;
    }
    group.state(number == META ? machine : states.apply(group));
    if (group.state() == null) {
      return null;
    }
    if (number >= groups.length) {
      groups = Arrays.copyOf(groups, (int) number * 2);
    }
    groups[(int) number] = group;
    return group;
  }

  /**
   * Makes this server a member of the group of a stream. All later records of the stream go through
   * the group.
   *
   * @param hasState whether the stream was there before
   */
  public Group open(long stream, GroupSpec spec, boolean hasState) {
    Group group = make(stream, spec.name());
    group.log().begin(spec, hasState);
    group.recovery().created();
    if (spec.isFounder()) {
      String preferred = spec.preferred().isEmpty() ? spec.peers().get(0) : spec.preferred();
      group.election().founding(preferred.equals(host.self()));
    }
    group.journal().writeState();
    group.start();
    return group;
  }

  /** Forgets a group whose stream is gone or could not be created. */
  public void remove(Group group) {
    group.close();
    group.journal().endArrival();
    group.log().stored().clear();
    groups[(int) group.number()] = null;
    if (group.number() == META) {
      machine = null;
      hasMeta = false;
      metaDeleted.complete(null);
    }
  }

  /** Bytes that the leader of a stream has taken and not applied; 0 on other members. */
  public long proposed(long stream) {
    Group group = find(stream);
    return group != null && group.isServing() ? group.leadership().proposals().bytes() : 0;
  }

  /** Whether any leader here has records that are not applied. */
  public boolean hasProposals() {
    return host.proposed() > 0;
  }

  /** Passes the state of each member as a checkpoint has it, also once the log is closed. */
  public void describe(Consumer<Record> states) {
    all().forEach(group -> group.journal().checkpoint(states));
  }

  /** Whether the journal has any group. */
  public boolean hasGroups() {
    return !all().isEmpty();
  }

  /** Whether the journal has a member of the meta group. Thread: any. */
  public boolean hasMeta() {
    return hasMeta;
  }

  /** Starts the member of the meta group; the spec counts only if the journal has none. */
  public CompletionStage<ConsensusGroup> openMeta(GroupSpec spec, StateMachine given) {
    Group group = hasMeta ? find(META) : open(META, spec, false);
    machine.attach(given, journal);
    group.start();
    return group.whenRunning().thenApply(running -> group.handle());
  }

  /** Deletes the member of the meta group. */
  public CompletionStage<Void> deleteMeta() {
    if (hasMeta && metaDeleted.isDone()) {
      metaDeleted = new CompletableFuture<>();
      find(META).end();
      find(META).journal().writeEnd();
    }
    return metaDeleted;
  }

  /** Ends the group of a stream on this server. The stream keeps all that it has stored. */
  public CompletionStage<Void> dissolve(Group group) {
    return dissolutions.begin(group);
  }

  /**
   * Has the recovery start no group, because the server has no cluster any more. The recovery fails
   * if a stream has other voters.
   */
  public void leaveCluster() {
    isAlone = true;
  }

  /**
   * Ends all groups after {@link #leaveCluster}, once no log of the server has failed its recovery.
   *
   * @return completes when the streams run without their groups
   */
  public CompletionStage<Void> dissolveAll() {
    return dissolutions.beginAll(all());
  }

  /** Deals with timers and with the messages of peers; called at the beginning of each round. */
  public void run() {
    host.watchSpace(journal);
    host.fireTimers();
    host.run();
  }

  /** The ns until {@link #run} has something to do. */
  public long delay() {
    return host.delay();
  }

  @Override
  public void recover(Applier receiver) throws IOException {
    applier = receiver;
    try {
      journal.recover(new Landing());
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    for (Group group : all()) {
      GroupLog log = group.log();
      group.journal().recovered();
      if (!group.state().isWhole()) {
        log.damaged();
      }
      if (log.history().isDiverged()) {
        LOG.error(
            "The replica of {} on this server has diverged: {}", group.title(), group.reason());
      } else if (log.isPartial()) {
        LOG.warn(
            "Group {} is incomplete on this server and will fetch what it lacks", group.name());
      }
      if (host.isRestored() && !isAlone) {
        group.recovery().doubt(Doubt.RESTORED);
      }
      if (group.number() != META && !isAlone) {
        group.start();
      }
    }
    if (isAlone) {
      Dissolutions.requireOnlyVoter(all());
    }
  }

  @Override
  public void add(Record record) {
    Group group = isCheckpointing ? null : find(record.stream());
    if (group == null) {
      journal.add(record);
    } else if (record.type() == RecordType.STREAM_DELETED) {
      journal.add(record);
      group.end();
    } else {
      group.add(record);
    }
  }

  @Override
  public boolean isEmpty() {
    return journal.isEmpty() && host.isIdle();
  }

  @Override
  public long waiting() {
    return Math.max(journal.waiting(), host.proposed());
  }

  @Override
  public boolean isThrottled() {
    return journal.isThrottled();
  }

  @Override
  public boolean isFull() {
    return journal.isFull();
  }

  @Override
  public boolean isFull(long stream) {
    Group group = find(stream);
    return isFull() || group != null && group.isServing() && group.leadership().isLowOnSpace();
  }

  @Override
  public long largestBatch(long stream) {
    return find(stream) == null ? Long.MAX_VALUE : host.limits().entry();
  }

  @Override
  public void commit() {
    host.run(); // first, so that the followers write while this server does
    journal.commit();
  }

  @Override
  public DeferredFsync commitAndDefer() {
    host.run();
    return journal.commitAndDefer();
  }

  @Override
  public void read(long position, Record into) throws IOException {
    journal.read(position, into);
  }

  @Override
  public boolean load(long position, Runnable whenLoaded) {
    return journal.load(position, whenLoaded);
  }

  @Override
  public boolean isCached(long position) {
    return journal.isCached(position);
  }

  @Override
  public void release(long position) {
    journal.release(position);
  }

  @Override
  public void releaseInSteps(BooleanSupplier step) {
    journal.releaseInSteps(step);
  }

  @Override
  public void applyInSteps(BooleanSupplier step) {
    journal.applyInSteps(step);
  }

  @Override
  public void erase(long position) {
    journal.erase(position);
  }

  @Override
  public void eraseCopies(long stream, long sequence) {
    journal.eraseCopies(stream, sequence);
  }

  @Override
  public void eraseRemnants(long stream, Runnable whenDone) {
    journal.eraseRemnants(stream, whenDone);
  }

  @Override
  public boolean keepsDamagedFiles() {
    return journal.keepsDamagedFiles();
  }

  @Override
  public Record copy(long position) throws IOException {
    return journal.copy(position);
  }

  @Override
  public Optional<SealedRun> sealedRun(long position) {
    return journal.sealedRun(position);
  }

  @Override
  public void whenDurable(Runnable task) {
    journal.whenDurable(task);
  }

  @Override
  public void whenCheckpointed(Runnable task) {
    journal.whenCheckpointed(task);
  }

  @Override
  public void close() throws IOException {
    try (journal) {
      host.run();
      for (Group group : all()) {
        if (group.memberState().hasEngine()) {
          group.journal().writeHistory();
          group.journal().writeCommitted();
        }
        group.close();
      }
    }
  }

  @Override
  public void abort() throws IOException {
    try {
      all().forEach(Group::close); // so that nobody here takes this server for a leader
    } finally {
      journal.abort();
    }
  }

  /** Gives each stored record to its group, or else to the streams. */
  private final class Landing implements Applier {

    private boolean isRestored;

    @Override
    public void restore(Record record, long position) {
      Group group = find(record.stream());
      if (record.type() == RecordType.GROUP) {
        take(group, record);
      } else if (record.type() == RecordType.GROUP_DATA) {
        if (group != null) {
          machine.restore(record);
        }
      } else if (group == null
          || record.type() != RecordType.MESSAGE
          || !group.log().stored().restore(record.sequence(), position)) {
        applier.restore(record, position);
      }
    }

    @Override
    public void restored(boolean isWhole) {
      isRestored = true;
      boolean lacksEntries = false;
      for (Group group : all()) {
        if (!group.log().stored().restored() || !isWhole) {
          group.journal().missed();
          lacksEntries = true;
        }
      }
      applier.restored(isWhole);
      if (lacksEntries) {
        applier.lost(); // they would have been applied after the checkpoint
      }
    }

    @Override
    public void apply(Record record, long position) {
      Group group = find(record.stream());
      if (record.type() == RecordType.GROUP) {
        take(group, record);
      } else if (group != null && record.type() == RecordType.STREAM_DELETED) {
        remove(group);
        applier.apply(record, position);
      } else if (group != null && group.journal().isFounded()) {
        group.journal().take(record, position);
      } else if (orphans.isEmpty() || !orphans.contains(record.stream())) {
        applier.apply(record, position);
      } else if (record.type() == RecordType.MESSAGE) {
        journal.release(position);
      }
    }

    private void take(Group known, Record record) {
      Packed from = Packed.payloadOf(record);
      Kind kind = Kind.read(from);
      Group group = known;
      if (group == null && kind == Kind.STATE) {
        group = make(record.stream(), from.getText());
        if (group != null) {
          group.log().read(from);
        }
      }
      if (group == null) {
        abandon(record.stream());
      } else if (kind == Kind.END) {
        group.journal().take(kind, record, from);
        remove(group);
        group.state().dissolved();
        dissolutions.ended(group);
      } else {
        group.journal().take(kind, record, from);
        group.wake();
      }
    }

    /** Without its group a replica would pass for a stream of its own. It joins anew instead. */
    private void abandon(long number) {
      if (orphans.add(number) && number != META) {
        LOG.error("Damage has taken the first records of replica {}; the server drops it", number);
        applier.apply(
            new Packed().asPayload(new Record().set(RecordType.STREAM_DELETED, number, 0, 0)), -1);
      }
    }

    @Override
    public void applied() {
      applier.applied();
    }

    @Override
    public void rejected(IOException cause, boolean lost) {
      all().forEach(group -> group.rejected(cause));
      metaDeleted.completeExceptionally(cause);
      dissolutions.fail(cause);
      applier.rejected(cause, lost);
    }

    @Override
    public void moved(long stream, long sequence, long from, long to) {
      Group group = find(stream);
      if (group == null || !group.log().stored().move(sequence, from, to)) {
        applier.moved(stream, sequence, from, to);
      }
    }

    @Override
    public void checkpoint() {
      isCheckpointing = true;
      try {
        applier.checkpoint();
      } finally {
        isCheckpointing = false;
      }
      describe(journal::add);
      if (machine != null) {
        machine.checkpoint(journal);
      }
    }

    @Override
    public void lost() {
      if (isRestored) { // before that only messages are lost, and their streams count them
        all().forEach(group -> group.journal().lost());
      }
      applier.lost();
    }

    @Override
    public void lost(long stream, long sequence) {
      applier.lost(stream, sequence);
    }

    @Override
    public void sealed(SealedChunk chunk) {
      applier.sealed(chunk);
    }

    @Override
    public boolean pagesOut(SealedChunk chunk) {
      return isApplied(chunk) && applier.pagesOut(chunk);
    }

    @Override
    public boolean restoreAll(SealedChunk chunk, ChunkIndex index) {
      return isApplied(chunk) && applier.restoreAll(chunk, index);
    }

    /** Whether no message of a chunk belongs to an entry that its group has yet to apply. */
    private boolean isApplied(SealedChunk chunk) {
      Group group = find(chunk.descriptor().stream());
      return group == null || !group.log().stored().expectsUpTo(chunk.descriptor().last());
    }

    @Override
    public void restore(SealedChunk chunk, ChunkSubjects subjects) {
      applier.restore(chunk, subjects);
    }

    @Override
    public Map<Long, Codec> codecs() {
      return applier.codecs();
    }

    @Override
    public Predicate<Message> keptHeaders() {
      return applier.keptHeaders();
    }

    @Override
    public void damaged(LongPredicate positions) {
      applier.damaged(positions);
    }
  }
}
