package io.natrium.jetstream.config;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The configuration of a consumer. Fields have the names of the API.
 *
 * @param name name of the consumer
 * @param durableName the same name if it stays without clients
 * @param description for people
 * @param deliverPolicy where it begins
 * @param optStartSeq sequence to begin at
 * @param optStartTime time to begin at
 * @param ackPolicy what clients answer
 * @param ackWait time for an acknowledgement
 * @param maxDeliver most deliveries of a message, -1 for any
 * @param backoff times for the acknowledgements of each delivery
 * @param filterSubject subject of messages to deliver
 * @param filterSubjects several such subjects
 * @param replayPolicy how fast old messages come
 * @param rateLimitBps most bits per second, 0 for any
 * @param sampleFreq share of acknowledgements that are published as metrics
 * @param maxWaiting most pull requests that wait
 * @param maxAckPending most messages without an acknowledgement, -1 for any
 * @param flowControl whether a push consumer waits for its client
 * @param headersOnly whether payloads are left out
 * @param maxBatch most messages that a pull request may ask for, 0 for any
 * @param maxExpires longest time that a pull request may wait
 * @param maxBytes most bytes that a pull request may ask for, 0 for any
 * @param deliverSubject where a push consumer delivers; empty for a pull consumer
 * @param deliverGroup queue group of its clients
 * @param idleHeartbeat time after which a push consumer shows that it lives
 * @param inactiveThreshold time without clients after which it is deleted
 * @param numReplicas servers that have it, 0 as its stream
 * @param memStorage whether its state is kept in memory only
 * @param direct whether it belongs to a mirror or source and is not shown
 * @param sourcing whether it belongs to a source that acknowledges by flow control
 * @param metadata for people and tools
 * @param pauseUntil when deliveries go on
 * @param priorityGroups groups of pull requests
 * @param priorityPolicy who of a group gets messages
 * @param priorityTimeout time after which a silent pinned client is replaced
 */
public record ConsumerConfig(
    String name,
    String durableName,
    String description,
    DeliverPolicy deliverPolicy,
    long optStartSeq,
    Optional<Instant> optStartTime,
    AckPolicy ackPolicy,
    Duration ackWait,
    int maxDeliver,
    List<Duration> backoff,
    String filterSubject,
    List<String> filterSubjects,
    ReplayPolicy replayPolicy,
    long rateLimitBps,
    String sampleFreq,
    int maxWaiting,
    int maxAckPending,
    boolean flowControl,
    boolean headersOnly,
    int maxBatch,
    Duration maxExpires,
    int maxBytes,
    String deliverSubject,
    String deliverGroup,
    Duration idleHeartbeat,
    Duration inactiveThreshold,
    int numReplicas,
    boolean memStorage,
    boolean direct,
    boolean sourcing,
    Map<String, String> metadata,
    Optional<Instant> pauseUntil,
    List<String> priorityGroups,
    PriorityPolicy priorityPolicy,
    Duration priorityTimeout) {

  private static final String DEAD_LETTER = "natrium.dead_letter";

  public ConsumerConfig {
    backoff = List.copyOf(backoff);
    filterSubjects = List.copyOf(filterSubjects);
    metadata = Map.copyOf(metadata);
    priorityGroups = List.copyOf(priorityGroups);
  }

  /** The filters of either field; empty for all messages. */
  public List<String> filters() {
    return filterSubject.isEmpty() ? filterSubjects : List.of(filterSubject);
  }

  /** The stream that gets messages which the consumer gives up, empty for none. */
  public String deadLetterStream() {
    return metadata.getOrDefault(DEAD_LETTER, "");
  }

  /** Begins a configuration with the defaults of the API. */
  public static Builder builder() {
    return new Builder();
  }

  /** Begins a configuration with the values of this one. */
  public Builder toBuilder() {
    Builder copy = new Builder();
    copy.name = name;
    copy.durableName = durableName;
    copy.description = description;
    copy.deliverPolicy = deliverPolicy;
    copy.optStartSeq = optStartSeq;
    copy.optStartTime = optStartTime;
    copy.ackPolicy = ackPolicy;
    copy.ackWait = ackWait;
    copy.maxDeliver = maxDeliver;
    copy.backoff = backoff;
    copy.filterSubject = filterSubject;
    copy.filterSubjects = filterSubjects;
    copy.replayPolicy = replayPolicy;
    copy.rateLimitBps = rateLimitBps;
    copy.sampleFreq = sampleFreq;
    copy.maxWaiting = maxWaiting;
    copy.maxAckPending = maxAckPending;
    copy.flowControl = flowControl;
    copy.headersOnly = headersOnly;
    copy.maxBatch = maxBatch;
    copy.maxExpires = maxExpires;
    copy.maxBytes = maxBytes;
    copy.deliverSubject = deliverSubject;
    copy.deliverGroup = deliverGroup;
    copy.idleHeartbeat = idleHeartbeat;
    copy.inactiveThreshold = inactiveThreshold;
    copy.numReplicas = numReplicas;
    copy.memStorage = memStorage;
    copy.direct = direct;
    copy.sourcing = sourcing;
    copy.metadata = metadata;
    copy.pauseUntil = pauseUntil;
    copy.priorityGroups = priorityGroups;
    copy.priorityPolicy = priorityPolicy;
    copy.priorityTimeout = priorityTimeout;
    return copy;
  }

  /** Collects the values. Belongs to one thread. */
  public static final class Builder {

    private String name = "";
    private String durableName = "";
    private String description = "";
    private DeliverPolicy deliverPolicy = DeliverPolicy.ALL;
    private long optStartSeq;
    private Optional<Instant> optStartTime = Optional.empty();
    private AckPolicy ackPolicy = AckPolicy.NONE;
    private Duration ackWait = Duration.ZERO;
    private int maxDeliver = -1;
    private List<Duration> backoff = List.of();
    private String filterSubject = "";
    private List<String> filterSubjects = List.of();
    private ReplayPolicy replayPolicy = ReplayPolicy.INSTANT;
    private long rateLimitBps;
    private String sampleFreq = "";
    private int maxWaiting;
    private int maxAckPending;
    private boolean flowControl;
    private boolean headersOnly;
    private int maxBatch;
    private Duration maxExpires = Duration.ZERO;
    private int maxBytes;
    private String deliverSubject = "";
    private String deliverGroup = "";
    private Duration idleHeartbeat = Duration.ZERO;
    private Duration inactiveThreshold = Duration.ZERO;
    private int numReplicas;
    private boolean memStorage;
    private boolean direct;
    private boolean sourcing;
    private Map<String, String> metadata = Map.of();
    private Optional<Instant> pauseUntil = Optional.empty();
    private List<String> priorityGroups = List.of();
    private PriorityPolicy priorityPolicy = PriorityPolicy.NONE;
    private Duration priorityTimeout = Duration.ZERO;

    private Builder() {}

    public Builder name(String value) {
      name = value;
      return this;
    }

    public Builder durableName(String value) {
      durableName = value;
      return this;
    }

    public Builder description(String value) {
      description = value;
      return this;
    }

    public Builder deliverPolicy(DeliverPolicy value) {
      deliverPolicy = value;
      return this;
    }

    public Builder optStartSeq(long value) {
      optStartSeq = value;
      return this;
    }

    public Builder optStartTime(Optional<Instant> value) {
      optStartTime = value;
      return this;
    }

    public Builder ackPolicy(AckPolicy value) {
      ackPolicy = value;
      return this;
    }

    public Builder ackWait(Duration value) {
      ackWait = value;
      return this;
    }

    public Builder maxDeliver(int value) {
      maxDeliver = value;
      return this;
    }

    public Builder backoff(List<Duration> value) {
      backoff = value;
      return this;
    }

    public Builder filterSubject(String value) {
      filterSubject = value;
      return this;
    }

    public Builder filterSubjects(List<String> value) {
      filterSubjects = value;
      return this;
    }

    public Builder replayPolicy(ReplayPolicy value) {
      replayPolicy = value;
      return this;
    }

    public Builder rateLimitBps(long value) {
      rateLimitBps = value;
      return this;
    }

    public Builder sampleFreq(String value) {
      sampleFreq = value;
      return this;
    }

    public Builder maxWaiting(int value) {
      maxWaiting = value;
      return this;
    }

    public Builder maxAckPending(int value) {
      maxAckPending = value;
      return this;
    }

    public Builder flowControl(boolean value) {
      flowControl = value;
      return this;
    }

    public Builder headersOnly(boolean value) {
      headersOnly = value;
      return this;
    }

    public Builder maxBatch(int value) {
      maxBatch = value;
      return this;
    }

    public Builder maxExpires(Duration value) {
      maxExpires = value;
      return this;
    }

    public Builder maxBytes(int value) {
      maxBytes = value;
      return this;
    }

    public Builder deliverSubject(String value) {
      deliverSubject = value;
      return this;
    }

    public Builder deliverGroup(String value) {
      deliverGroup = value;
      return this;
    }

    public Builder idleHeartbeat(Duration value) {
      idleHeartbeat = value;
      return this;
    }

    public Builder inactiveThreshold(Duration value) {
      inactiveThreshold = value;
      return this;
    }

    public Builder numReplicas(int value) {
      numReplicas = value;
      return this;
    }

    public Builder memStorage(boolean value) {
      memStorage = value;
      return this;
    }

    public Builder direct(boolean value) {
      direct = value;
      return this;
    }

    public Builder sourcing(boolean value) {
      sourcing = value;
      return this;
    }

    public Builder metadata(Map<String, String> value) {
      metadata = value;
      return this;
    }

    public Builder pauseUntil(Optional<Instant> value) {
      pauseUntil = value;
      return this;
    }

    public Builder priorityGroups(List<String> value) {
      priorityGroups = value;
      return this;
    }

    public Builder priorityPolicy(PriorityPolicy value) {
      priorityPolicy = value;
      return this;
    }

    public Builder priorityTimeout(Duration value) {
      priorityTimeout = value;
      return this;
    }

    /** Makes the configuration. */
    public ConsumerConfig build() {
      return new ConsumerConfig(
          name,
          durableName,
          description,
          deliverPolicy,
          optStartSeq,
          optStartTime,
          ackPolicy,
          ackWait,
          maxDeliver,
          backoff,
          filterSubject,
          filterSubjects,
          replayPolicy,
          rateLimitBps,
          sampleFreq,
          maxWaiting,
          maxAckPending,
          flowControl,
          headersOnly,
          maxBatch,
          maxExpires,
          maxBytes,
          deliverSubject,
          deliverGroup,
          idleHeartbeat,
          inactiveThreshold,
          numReplicas,
          memStorage,
          direct,
          sourcing,
          metadata,
          pauseUntil,
          priorityGroups,
          priorityPolicy,
          priorityTimeout);
    }
  }
}
