package io.natrium.kernel.interest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.kernel.outbound.OutboundBuffer;
import io.natrium.kernel.subject.Origin;
import io.natrium.spi.link.LinkRole;
import io.natrium.spi.subject.Subjects;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The receivers of messages on one literal subject. Immutable.
 *
 * <p>Each receiver of frames has its head ready: {@code HMSG subject sid }, used from its second
 * byte for messages without headers.
 */
public final class MatchResult {

  static final SubjectRule[] NO_RULES = {};

  private static final byte[] VERB = {'H', 'M', 'S', 'G', ' '};
  private static final int LIGHT = 1 << 10;
  private static final Target[] NOBODY = {};
  private static final QueueGroup[] NO_GROUPS = {};

  /** Holds the subject: the head of a lone receiver does, and is touched anyhow. */
  private final byte[] key;

  private final int keyOffset;
  private final int keyLength;
  private final int hash;
  private final int literalEpoch;
  private final int wildcardEpoch;
  private final int wildcardBucket;
  private final Target lone;
  private final Target[] plain;
  private final Target[] wires;
  private final Target[] sinks;
  private final QueueGroup[] groups;
  private final QueueGroup[] named;
  private final boolean collectsLinks;
  private final boolean isClientQueue;
  private final SubjectRule[] rules;
  private final boolean formsRuns;
  private final boolean headersEverywhere;
  private final boolean reachesGateway;
  private final SubscriptionEntry contestedStream;
  private final MatchResult run;
  private final int weight;

  /** 0 until somebody asks, then 1 for yes and -1 for no. Threads that race find the same. */
  private byte reachesStream;

  private MatchResult(
      byte[] subject,
      int hash,
      int literalEpoch,
      int wildcardBucket,
      int wildcardEpoch,
      Target[] plain,
      boolean eachOnce,
      QueueGroup[] groups,
      boolean picksMembers,
      SubjectRule[] rules,
      SubscriptionEntry contestedStream) {
    this.contestedStream = contestedStream;
    this.lone = plain.length == 1 && plain[0].head() != null ? plain[0] : null;
    boolean inHead = lone != null && lone.subject() == null && lone.bare() == null;
    this.key = inHead ? lone.head() : subject;
    this.keyOffset = inHead ? VERB.length : 0;
    this.keyLength = subject.length;
    this.hash = hash;
    this.literalEpoch = literalEpoch;
    this.wildcardBucket = wildcardBucket;
    this.wildcardEpoch = wildcardEpoch;
    this.plain = plain;
    this.groups = picksMembers ? groups : NO_GROUPS;
    this.named = groups;
    this.collectsLinks = hasLinks(groups);
    this.isClientQueue =
        plain.length == 0 && this.groups.length == 1 && !collectsLinks && areClients(groups[0]);
    this.rules = rules;
    this.formsRuns =
        this.groups.length == 0 && plain.length > 0 && eachOnce && !dependsOnOrigin(plain);
    int frames = formsRuns ? countWires(plain) : 0;
    this.wires = frames == plain.length ? plain : Arrays.copyOf(plain, frames);
    this.sinks =
        !formsRuns || frames == plain.length
            ? NOBODY
            : Arrays.copyOfRange(plain, frames, plain.length);
    this.headersEverywhere =
        isClientQueue ? takeHeaders(groups[0].members()) : formsRuns && takeHeaders(wires);
    this.reachesGateway = hasGateway(wires);
    boolean isLoneSink = isLasting() && plain.length == 1 && sinks.length == 1;
    MatchResult shared = isLoneSink ? sinks[0].entry().alone() : null;
    this.run = shared == null ? this : shared;
    this.weight = weigh();
  }

  /**
   * The result for all messages that go to one subscription alone, whatever their subject; null for
   * nobody. The heads of its frames are written for each message.
   */
  static MatchResult only(SubscriptionEntry entry) {
    Target[] plain = entry == null ? NOBODY : new Target[] {new Target(entry, null, null, null)};
    boolean runs = entry != null && !entry.isWire() && entry.takesRuns();
    return new MatchResult(new byte[0], 0, 0, 0, 0, plain, runs, NO_GROUPS, true, NO_RULES, null);
  }

  /** False if it is for one message only and must not be kept. */
  public boolean isLasting() {
    return keyLength > 0;
  }

  /** Matches a subject against the index, see {@link MatchCollector#keepThoseThatTake}. */
  static MatchResult of(
      SubscriptionIndex index,
      byte[] bytes,
      int offset,
      int length,
      int hash,
      MatchCollector collector,
      LinkRole from,
      boolean denied) {
    int bucket = SubscriptionIndex.wildcardBucket(bytes, offset, length);
    int literalEpoch = index.literalEpoch(hash);
    int wildcardEpoch = index.wildcardEpoch(bucket);
    index.match(bytes, offset, length, hash, collector);
    index.matchCounts().matched(collector.count());
    byte[] subject = Arrays.copyOfRange(bytes, offset, offset + length);
    collector.keepThoseThatTake(subject, from, denied);
    List<SubscriptionEntry> entries = plainEntries(collector, subject);
    boolean eachOnce = isEachOnce(entries);
    if (eachOnce && entries.size() > 1) {
      entries.sort(MatchResult::compareWiresBySid);
    }
    Target[] plain = plainTargets(subject, entries);
    QueueGroup[] groups = queueGroups(subject, collector);
    collector.clear();
    SubjectRule[] rules = index.rulesFor(bytes, offset, length);
    return new MatchResult(
        subject,
        hash,
        literalEpoch,
        bucket,
        wildcardEpoch,
        plain,
        eachOnce,
        groups,
        from == null,
        rules,
        PubAckMarkers.findContested(index, subject, plain, groups, collector));
  }

  /** Bytes of heap that it takes, roughly. */
  public int weight() {
    return weight;
  }

  /** Whether each of many idle connections may keep such a result without counting it. */
  public boolean isLight() {
    return weight <= LIGHT;
  }

  private int weigh() {
    long bytes =
        (plain == NOBODY ? 92 : 112)
            + (keyOffset == 0 ? weigh(key) : 0)
            + (wires == plain ? 0 : 40)
            + weigh(plain);
    for (QueueGroup group : named) {
      for (QueueGroup part = group; part != null; part = part.fallback()) {
        bytes += 96 + weigh(part.members());
      }
    }
    return (int) Math.min(Integer.MAX_VALUE, bytes);
  }

  /** Sinks last; receivers with the same head together, so that frames are encoded once for all. */
  private static int compareWiresBySid(SubscriptionEntry one, SubscriptionEntry other) {
    int wiresFirst = Boolean.compare(other.isWire(), one.isWire());
    return wiresFirst != 0 ? wiresFirst : Arrays.compare(one.sid(), other.sid());
  }

  private static long weigh(Target[] targets) {
    long bytes = 0;
    for (Target target : targets) {
      bytes += 28 + weigh(target.head()) + weigh(target.bare()) + weigh(target.subject());
    }
    return bytes;
  }

  private static int weigh(byte[] array) {
    return array == null ? 0 : 20 + array.length;
  }

  /** Another server or a stream gets a message once, however many of its subjects match. */
  private static List<SubscriptionEntry> plainEntries(MatchCollector found, byte[] subject) {
    List<SubscriptionEntry> entries = new ArrayList<>(found.count());
    Set<OutboundBuffer> links = null;
    for (int i = 0; i < found.count(); i++) {
      SubscriptionEntry entry = found.get(i);
      boolean mayRepeat = entry.link() != null && found.count() > 1;
      if (mayRepeat && links == null) {
        links = Collections.newSetFromMap(new IdentityHashMap<>(found.count()));
      }
      if (entry.feedsStream() && hasStreamOf(entries, entry, subject)) {
        continue;
      }
      if (entry.queueBytes() == null
          && (!mayRepeat || links.add(entry.outbound()) || isOtherCopy(entries, entry, subject))) {
        entries.add(entry);
      }
    }
    return entries;
  }

  /** True if a leaf node gets the message under a further subject, by a second import. */
  private static boolean isOtherCopy(
      List<SubscriptionEntry> entries, SubscriptionEntry entry, byte[] subject) {
    if (!entry.isShadow()) {
      return false;
    }
    byte[] told = entry.mapped(subject);
    for (SubscriptionEntry other : entries) {
      if (other.outbound() == entry.outbound() && Arrays.equals(other.mapped(subject), told)) {
        return false;
      }
    }
    return true;
  }

  private static boolean hasStreamOf(
      List<SubscriptionEntry> entries, SubscriptionEntry entry, byte[] subject) {
    for (int i = 0; i < entries.size(); i++) {
      if (entry.feedsSameStream(entries.get(i), subject)) {
        return true;
      }
    }
    return false;
  }

  private static Target[] plainTargets(byte[] subject, List<SubscriptionEntry> entries) {
    if (entries.isEmpty()) {
      return NOBODY;
    }
    Target[] targets = new Target[entries.size()];
    Target former = null;
    for (int at = 0; at < targets.length; at++) {
      former = target(subject, entries.get(at), former);
      targets[at] = former;
    }
    return targets;
  }

  private static QueueGroup[] queueGroups(byte[] subject, MatchCollector found) {
    if (!found.hasQueues()) {
      return NO_GROUPS;
    }
    Map<ByteKey, List<Target>> byName = new LinkedHashMap<>();
    for (int i = 0; i < found.count(); i++) {
      SubscriptionEntry entry = found.get(i);
      byte[] queue = entry.queueBytes();
      if (queue != null) {
        byName
            .computeIfAbsent(ByteKey.of(queue, 0, queue.length), key -> new ArrayList<>())
            .add(target(subject, entry, null));
      }
    }
    QueueGroup[] groups = new QueueGroup[byName.size()];
    int at = 0;
    for (List<Target> members : byName.values()) {
      groups[at++] = QueueGroup.of(members.get(0).entry().queueBytes(), members);
    }
    return groups;
  }

  private static boolean hasLinks(QueueGroup[] groups) {
    for (QueueGroup group : groups) {
      if (group.hasLinks()) {
        return true;
      }
    }
    return false;
  }

  private static boolean areClients(QueueGroup group) {
    for (Target member : group.members()) {
      if (member.head() == null || !member.entry().takesRuns()) {
        return false;
      }
    }
    return !dependsOnOrigin(group.members());
  }

  private static Target target(byte[] subject, SubscriptionEntry entry, Target former) {
    byte[] told = entry.mapped(subject);
    if (!entry.isWire()) {
      return new Target(entry, null, null, told == subject ? null : told);
    }
    LinkReceiver link = entry.link();
    if (link != null) {
      return new Target(
          entry, link.head(told, true), link.head(told, false), told == subject ? null : told);
    }
    if (former != null
        && former.subject() == null
        && told == subject
        && Arrays.equals(former.entry().sid(), entry.sid())) {
      return new Target(entry, former.head(), null, null);
    }
    byte[] head = head(told, entry.sid());
    return new Target(entry, head, null, told == subject ? null : told);
  }

  private static byte[] head(byte[] subject, byte[] sid) {
    byte[] head = new byte[VERB.length + subject.length + 1 + sid.length + 1];
    System.arraycopy(VERB, 0, head, 0, VERB.length);
    System.arraycopy(subject, 0, head, VERB.length, subject.length);
    int at = VERB.length + subject.length;
    head[at++] = ' ';
    System.arraycopy(sid, 0, head, at, sid.length);
    head[at + sid.length] = ' ';
    return head;
  }

  /** True if a run of messages may be delivered receiver by receiver. */
  private static boolean isEachOnce(List<SubscriptionEntry> entries) {
    Set<OutboundBuffer> seen =
        entries.size() < 2
            ? Set.of()
            : Collections.newSetFromMap(new IdentityHashMap<>(entries.size() * 2));
    for (SubscriptionEntry entry : entries) {
      if (!entry.takesRuns() || entry.limited()) {
        return false;
      }
      if (entries.size() > 1 && !seen.add(entry.outbound())) {
        return false;
      }
    }
    return true;
  }

  /** True if a stream import gives messages a subject that not every origin reaches. */
  private static boolean dependsOnOrigin(Target[] targets) {
    for (Target target : targets) {
      byte[] told = target.subject();
      if (told != null && !Origin.ON_BEHALF.reaches(told, 0, told.length)) {
        return true;
      }
    }
    return false;
  }

  private static int countWires(Target[] targets) {
    int count = 0;
    while (count < targets.length && targets[count].head() != null) {
      count++;
    }
    return count;
  }

  private static boolean hasGateway(Target[] targets) {
    for (Target target : targets) {
      if (target.entry().isGateway()) {
        return true;
      }
    }
    return false;
  }

  private static boolean takeHeaders(Target[] targets) {
    for (Target target : targets) {
      if (!target.entry().outbound().headers()) {
        return false;
      }
    }
    return true;
  }

  boolean isFor(byte[] bytes, int offset, int length) {
    return keyLength == length
        && Arrays.equals(key, keyOffset, keyOffset + length, bytes, offset, offset + length);
  }

  /** True if the index still gives the same result. Thread: any. */
  public boolean holds(SubscriptionIndex index) {
    return literalEpoch == index.literalEpoch(hash)
        && wildcardEpoch == index.wildcardEpoch(wildcardBucket);
  }

  int hash() {
    return hash;
  }

  /** A copy of the matched subject. */
  public byte[] subject() {
    return Arrays.copyOfRange(key, keyOffset, keyOffset + keyLength);
  }

  /** The receiver of frames if it is the only one outside queue groups, or null. */
  public Target lone() {
    return lone;
  }

  /** Receivers that each get every message. Not to be changed. */
  public Target[] plain() {
    return plain;
  }

  /** Queue groups, of which one member each gets a message. Not to be changed. */
  public QueueGroup[] groups() {
    return groups;
  }

  /** Queue groups for messages whose sender names them. */
  public QueueGroup[] named() {
    return named;
  }

  /** True if a queue group is among the {@link #named} ones. */
  public boolean hasGroup(byte[] name) {
    for (QueueGroup group : named) {
      if (Arrays.equals(group.name(), name)) {
        return true;
      }
    }
    return false;
  }

  /** True if a queue group has members at another server, which has to learn its name. */
  public boolean collectsLinks() {
    return collectsLinks;
  }

  /** True if the receivers are one queue group, of connections to this server that get frames. */
  public boolean isClientQueue() {
    return isClientQueue;
  }

  /** Not to be changed. */
  public SubjectRule[] rules() {
    return rules;
  }

  /**
   * The {@linkplain PubAckMarkers marker} of a stream among the receivers whose PubAck another
   * receiver's reply could overtake, or null.
   */
  public SubscriptionEntry contestedStream() {
    return contestedStream;
  }

  /** Whether a stream that sends PubAcks is among the receivers, or behind one of them. */
  public boolean reachesStream(SubscriptionIndex index) {
    if (reachesStream == 0) {
      boolean reaches =
          PubAckMarkers.mayHaveStream(plain)
              && (!isLasting() || PubAckMarkers.hasStream(index, new String(subject(), UTF_8)));
      reachesStream = (byte) (reaches ? 1 : -1);
    }
    return reachesStream > 0;
  }

  public boolean isEmpty() {
    return plain.length == 0 && groups.length == 0;
  }

  /** True if somebody gets the messages who does not merely observe them. */
  public boolean hasReceivers() {
    for (Target target : plain) {
      if (!target.entry().isObserver()) {
        return true;
      }
    }
    return groups.length > 0;
  }

  /**
   * True if the messages go into a link with a backlog, and no other receiver expects them. One
   * whose subscription begins with a wildcard only listens in.
   */
  public boolean isCongested() {
    boolean isCongested = false;
    for (int group = -1; group < groups.length; group++) {
      for (Target target : group < 0 ? plain : groups[group].members()) {
        if (target.isLink() && target.entry().outbound().hasBacklog()) {
          isCongested = true;
        } else if (target.isSpecific()) {
          return false;
        }
      }
    }
    return isCongested;
  }

  /**
   * True if a run of messages may be delivered receiver by receiver: no queue groups, no limits,
   * and no connection twice, so that each sees the messages of a publisher in order.
   */
  public boolean formsRuns() {
    return formsRuns;
  }

  /**
   * The result that stands for this one in a run. All subjects that go to one sink alone share it,
   * so a stream gets them in one run.
   */
  public MatchResult run() {
    return run;
  }

  /** Receivers of a run that get frames. Not to be changed. */
  public Target[] wires() {
    return wires;
  }

  /** Receivers of a run that are sinks inside the server. Not to be changed. */
  public Target[] sinks() {
    return sinks;
  }

  /**
   * True if a gateway is among the receivers of a run. Reply subjects may change on their way
   * there.
   */
  public boolean reachesGateway() {
    return reachesGateway;
  }

  /** True if every receiver of frames in a run or in a queue of clients takes headers. */
  public boolean headersEverywhere() {
    return headersEverywhere;
  }

  /**
   * A receiver.
   *
   * @param head its {@code HMSG} head; null for a sink, and where it is written for each message
   * @param bare its head without headers, null if that is the other's without the first byte
   * @param subject the subject it is shown, null if that is the matched one
   */
  public record Target(SubscriptionEntry entry, byte[] head, byte[] bare, byte[] subject) {

    public byte[] head(boolean headers) {
      return headers || bare == null ? head : bare;
    }

    public int headOffset(boolean headers) {
      return headers || bare != null ? 0 : 1;
    }

    /** True unless its subscription begins with a wildcard. */
    public boolean isSpecific() {
      byte[] pattern = entry.subjectBytes();
      return !Subjects.hasWildcard(pattern, 0, Subjects.tokenEnd(pattern, 0, pattern.length));
    }

    public boolean isLink() {
      return entry.link() != null;
    }
  }
}
