package io.natrium.jetstream.config;

import io.natrium.spi.subject.Subjects;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The configuration of a stream. Fields have the names of the API; a limit of -1 is none.
 *
 * @param name name of the stream
 * @param description for people
 * @param subjects what it stores
 * @param retention when messages go
 * @param maxConsumers most consumers
 * @param maxMsgs most messages
 * @param maxBytes most bytes
 * @param maxAge age at which messages go, zero for never
 * @param maxMsgsPerSubject most messages of one subject
 * @param maxMsgSize most bytes of headers and payload
 * @param discard what happens at a limit
 * @param discardNewPerSubject whether the limit of a subject rejects new messages too
 * @param storage where messages are
 * @param numReplicas servers that have them
 * @param noAck whether publishers get no answer
 * @param duplicateWindow how long message ids are remembered
 * @param placement servers that may have it
 * @param mirror stream that it copies
 * @param sources streams that it takes messages from
 * @param compression of messages in files
 * @param firstSeq sequence of the first message, 0 for 1
 * @param subjectTransform changes subjects before messages are stored
 * @param republish where stored messages are published again
 * @param allowDirect whether direct gets are answered
 * @param mirrorDirect whether a mirror answers direct gets for its origin
 * @param sealed whether nothing may change any more
 * @param denyDelete whether messages cannot be deleted
 * @param denyPurge whether it cannot be purged
 * @param allowRollupHdrs whether a message may replace earlier ones
 * @param consumerLimits caps and defaults for consumers
 * @param allowMsgTtl whether messages may have an end of their own
 * @param subjectDeleteMarkerTtl how long a marker stays where the last message of a subject has
 *     expired
 * @param allowMsgCounter whether subjects are counters
 * @param allowAtomic whether atomic batches are taken
 * @param allowMsgSchedules whether messages may be schedules
 * @param allowBatched whether fast batches are taken
 * @param persistMode when a message counts as stored
 * @param metadata for people and tools
 */
public record StreamConfig(
    String name,
    String description,
    List<String> subjects,
    Retention retention,
    int maxConsumers,
    long maxMsgs,
    long maxBytes,
    Duration maxAge,
    long maxMsgsPerSubject,
    int maxMsgSize,
    Discard discard,
    boolean discardNewPerSubject,
    Storage storage,
    int numReplicas,
    boolean noAck,
    Duration duplicateWindow,
    Optional<Placement> placement,
    Optional<StreamSource> mirror,
    List<StreamSource> sources,
    Compression compression,
    long firstSeq,
    Optional<SubjectTransform> subjectTransform,
    Optional<Republish> republish,
    boolean allowDirect,
    boolean mirrorDirect,
    boolean sealed,
    boolean denyDelete,
    boolean denyPurge,
    boolean allowRollupHdrs,
    ConsumerLimits consumerLimits,
    boolean allowMsgTtl,
    Duration subjectDeleteMarkerTtl,
    boolean allowMsgCounter,
    boolean allowAtomic,
    boolean allowMsgSchedules,
    boolean allowBatched,
    PersistMode persistMode,
    Map<String, String> metadata) {

  public StreamConfig {
    subjects = List.copyOf(subjects);
    sources = List.copyOf(sources);
    metadata = Map.copyOf(metadata);
  }

  /**
   * Whether nothing can come in: only while a backup is stored, since other streams have a subject
   * or an origin. What the stream itself adds would take sequences of the backup.
   */
  public boolean isRestoring() {
    return subjects.isEmpty() && mirror.isEmpty() && sources.isEmpty();
  }

  /** Whether it is the copy of a migration; see {@link Standby}. */
  public boolean isStandby() {
    return metadata.containsKey(Standby.KEY);
  }

  /** Whether it waits for its declaration to be carried out; see {@link Incomplete}. */
  public boolean isIncomplete() {
    return metadata.containsKey(Incomplete.KEY);
  }

  /** Whether it takes what another server has accepted, from a backup or a migration. */
  public boolean isBeingFilled() {
    return isRestoring() || isStandby();
  }

  /** The same stream while it {@linkplain #isRestoring is restored}. */
  public StreamConfig closed() {
    return toBuilder()
        .subjects(List.of())
        .mirror(Optional.empty())
        .sources(List.of())
        .subjectTransform(Optional.empty())
        .republish(Optional.empty())
        .build();
  }

  /**
   * The same stream while it gets the messages of a backup, whose headers have had their effect and
   * must remove nothing. A queue keeps its schedules on, so that its consumers never count them.
   * The messages may be older than an update that has raised {@code first_seq}.
   */
  public StreamConfig forHistory() {
    return toBuilder()
        .firstSeq(0)
        .allowRollupHdrs(false)
        .allowMsgSchedules(allowMsgSchedules && retention != Retention.LIMITS)
        .build();
  }

  /**
   * Whether a message goes at once if no consumer wants it. A restore brings its consumers last.
   */
  public boolean dropsUnwanted() {
    return retention == Retention.INTEREST && !isBeingFilled();
  }

  /** Whether it takes a message that a subject matches. */
  boolean overlaps(String subject) {
    return subjects.stream().anyMatch(own -> Subjects.overlap(subject, own));
  }

  /** The same stream, sealed. */
  public StreamConfig withSeal() {
    return StreamChange.seal(toBuilder().sealed(true).build());
  }

  /** The same stream without its seal, whose {@code discard: new} counters and schedules forbid. */
  public StreamConfig withoutSeal() {
    boolean needsDiscardOld = sealed && (allowMsgCounter || allowMsgSchedules);
    return toBuilder().sealed(false).discard(needsDiscardOld ? Discard.OLD : discard).build();
  }

  /** Rejects a purge that the configuration forbids. */
  public void requirePurgeable() {
    Standby.requireOpen(this);
    ErrorCode.STREAM_SEALED.when(sealed);
    ErrorCode.STREAM_PURGE_FAILED.when(denyPurge, "stream purge not permitted");
  }

  /** Rejects the deletion of a message likewise. */
  public void requireMessageDeletable() {
    Standby.requireOpen(this);
    ErrorCode.STREAM_SEALED.when(sealed);
    ErrorCode.MESSAGE_DELETE_FAILED.when(denyDelete, "message delete not permitted");
  }

  /** Begins a configuration with the defaults of the API. */
  public static Builder builder() {
    return new Builder();
  }

  /** Begins a configuration with the values of this one. */
  public Builder toBuilder() {
    Builder copy = new Builder();
    copy.name = name;
    copy.description = description;
    copy.subjects = subjects;
    copy.retention = retention;
    copy.maxConsumers = maxConsumers;
    copy.maxMsgs = maxMsgs;
    copy.maxBytes = maxBytes;
    copy.maxAge = maxAge;
    copy.maxMsgsPerSubject = maxMsgsPerSubject;
    copy.maxMsgSize = maxMsgSize;
    copy.discard = discard;
    copy.discardNewPerSubject = discardNewPerSubject;
    copy.storage = storage;
    copy.numReplicas = numReplicas;
    copy.noAck = noAck;
    copy.duplicateWindow = duplicateWindow;
    copy.placement = placement;
    copy.mirror = mirror;
    copy.sources = sources;
    copy.compression = compression;
    copy.firstSeq = firstSeq;
    copy.subjectTransform = subjectTransform;
    copy.republish = republish;
    copy.allowDirect = allowDirect;
    copy.mirrorDirect = mirrorDirect;
    copy.sealed = sealed;
    copy.denyDelete = denyDelete;
    copy.denyPurge = denyPurge;
    copy.allowRollupHdrs = allowRollupHdrs;
    copy.consumerLimits = consumerLimits;
    copy.allowMsgTtl = allowMsgTtl;
    copy.subjectDeleteMarkerTtl = subjectDeleteMarkerTtl;
    copy.allowMsgCounter = allowMsgCounter;
    copy.allowAtomic = allowAtomic;
    copy.allowMsgSchedules = allowMsgSchedules;
    copy.allowBatched = allowBatched;
    copy.persistMode = persistMode;
    copy.metadata = metadata;
    return copy;
  }

  /** Collects the values. Belongs to one thread. */
  public static final class Builder {

    private String name = "";
    private String description = "";
    private List<String> subjects = List.of();
    private Retention retention = Retention.LIMITS;
    private int maxConsumers = -1;
    private long maxMsgs = -1;
    private long maxBytes = -1;
    private Duration maxAge = Duration.ZERO;
    private long maxMsgsPerSubject = -1;
    private int maxMsgSize = -1;
    private Discard discard = Discard.OLD;
    private boolean discardNewPerSubject;
    private Storage storage = Storage.FILE;
    private int numReplicas = 1;
    private boolean noAck;
    private Duration duplicateWindow = Duration.ZERO;
    private Optional<Placement> placement = Optional.empty();
    private Optional<StreamSource> mirror = Optional.empty();
    private List<StreamSource> sources = List.of();
    private Compression compression = Compression.NONE;
    private long firstSeq;
    private Optional<SubjectTransform> subjectTransform = Optional.empty();
    private Optional<Republish> republish = Optional.empty();
    private boolean allowDirect;
    private boolean mirrorDirect;
    private boolean sealed;
    private boolean denyDelete;
    private boolean denyPurge;
    private boolean allowRollupHdrs;
    private ConsumerLimits consumerLimits = ConsumerLimits.NONE;
    private boolean allowMsgTtl;
    private Duration subjectDeleteMarkerTtl = Duration.ZERO;
    private boolean allowMsgCounter;
    private boolean allowAtomic;
    private boolean allowMsgSchedules;
    private boolean allowBatched;
    private PersistMode persistMode = PersistMode.DEFAULT;
    private Map<String, String> metadata = Map.of();

    private Builder() {}

    public Builder name(String value) {
      name = value;
      return this;
    }

    public Builder description(String value) {
      description = value;
      return this;
    }

    public Builder subjects(List<String> value) {
      subjects = value;
      return this;
    }

    public Builder retention(Retention value) {
      retention = value;
      return this;
    }

    public Builder maxConsumers(int value) {
      maxConsumers = value;
      return this;
    }

    public Builder maxMsgs(long value) {
      maxMsgs = value;
      return this;
    }

    public Builder maxBytes(long value) {
      maxBytes = value;
      return this;
    }

    public Builder maxAge(Duration value) {
      maxAge = value;
      return this;
    }

    public Builder maxMsgsPerSubject(long value) {
      maxMsgsPerSubject = value;
      return this;
    }

    public Builder maxMsgSize(int value) {
      maxMsgSize = value;
      return this;
    }

    public Builder discard(Discard value) {
      discard = value;
      return this;
    }

    public Builder discardNewPerSubject(boolean value) {
      discardNewPerSubject = value;
      return this;
    }

    public Builder storage(Storage value) {
      storage = value;
      return this;
    }

    public Builder numReplicas(int value) {
      numReplicas = value;
      return this;
    }

    public Builder noAck(boolean value) {
      noAck = value;
      return this;
    }

    public Builder duplicateWindow(Duration value) {
      duplicateWindow = value;
      return this;
    }

    public Builder placement(Optional<Placement> value) {
      placement = value;
      return this;
    }

    public Builder mirror(Optional<StreamSource> value) {
      mirror = value;
      return this;
    }

    public Builder sources(List<StreamSource> value) {
      sources = value;
      return this;
    }

    public Builder compression(Compression value) {
      compression = value;
      return this;
    }

    public Builder firstSeq(long value) {
      firstSeq = value;
      return this;
    }

    public Builder subjectTransform(Optional<SubjectTransform> value) {
      subjectTransform = value;
      return this;
    }

    public Builder republish(Optional<Republish> value) {
      republish = value;
      return this;
    }

    public Builder allowDirect(boolean value) {
      allowDirect = value;
      return this;
    }

    public Builder mirrorDirect(boolean value) {
      mirrorDirect = value;
      return this;
    }

    public Builder sealed(boolean value) {
      sealed = value;
      return this;
    }

    public Builder denyDelete(boolean value) {
      denyDelete = value;
      return this;
    }

    public Builder denyPurge(boolean value) {
      denyPurge = value;
      return this;
    }

    public Builder allowRollupHdrs(boolean value) {
      allowRollupHdrs = value;
      return this;
    }

    public Builder consumerLimits(ConsumerLimits value) {
      consumerLimits = value;
      return this;
    }

    public Builder allowMsgTtl(boolean value) {
      allowMsgTtl = value;
      return this;
    }

    public Builder subjectDeleteMarkerTtl(Duration value) {
      subjectDeleteMarkerTtl = value;
      return this;
    }

    public Builder allowMsgCounter(boolean value) {
      allowMsgCounter = value;
      return this;
    }

    public Builder allowAtomic(boolean value) {
      allowAtomic = value;
      return this;
    }

    public Builder allowMsgSchedules(boolean value) {
      allowMsgSchedules = value;
      return this;
    }

    public Builder allowBatched(boolean value) {
      allowBatched = value;
      return this;
    }

    public Builder persistMode(PersistMode value) {
      persistMode = value;
      return this;
    }

    public Builder metadata(Map<String, String> value) {
      metadata = value;
      return this;
    }

    /** Makes the configuration. */
    public StreamConfig build() {
      return new StreamConfig(
          name,
          description,
          subjects,
          retention,
          maxConsumers,
          maxMsgs,
          maxBytes,
          maxAge,
          maxMsgsPerSubject,
          maxMsgSize,
          discard,
          discardNewPerSubject,
          storage,
          numReplicas,
          noAck,
          duplicateWindow,
          placement,
          mirror,
          sources,
          compression,
          firstSeq,
          subjectTransform,
          republish,
          allowDirect,
          mirrorDirect,
          sealed,
          denyDelete,
          denyPurge,
          allowRollupHdrs,
          consumerLimits,
          allowMsgTtl,
          subjectDeleteMarkerTtl,
          allowMsgCounter,
          allowAtomic,
          allowMsgSchedules,
          allowBatched,
          persistMode,
          metadata);
    }
  }
}
