package io.natrium.kernel.interest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.account.ReadLimit;
import io.natrium.spi.link.LinkHeads;
import io.natrium.spi.link.LinkRole;
import java.util.Arrays;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The server at the other end of a link, within one account. Thread: any; ended by the loop of the
 * link.
 */
public final class LinkReceiver implements DeliveryFilter {

  private static final byte[] NOTHING = {};
  private static final byte[] UNNAMED_ORIGIN = {'_'};
  private static final Predicate<String> NO_CLUSTERS = name -> false;
  private static final LinkHeads ENDED = (account, headers) -> NOTHING;
  private static final LinkHeads UNFILTERED = (account, headers) -> NOTHING;

  /** What a way back for a reply means to the other subscribers of the reply. */
  public enum WayBack {
    /**
     * The reply takes the way back alone: the requester's server passes it on to all subscribers.
     */
    EXCLUSIVE,
    /** The way back counts only without other subscribers, so it cannot take their messages. */
    YIELDING
  }

  private final LinkRole role;
  private final byte[] start;
  private final byte[] startWithHeaders;
  private final LeafOrigin origin;
  private final byte[] cluster;
  private final WayBack wayBack;
  private volatile byte[] replyPrefix = NOTHING;
  private volatile int rank;
  private volatile Predicate<String> leafClusters = NO_CLUSTERS;
  private volatile boolean isolated;
  private volatile LinkHeads heads;
  private volatile Meter meter = (messages, bytes) -> {};
  private volatile Supplier<ReadLimit> readLimit = () -> null;

  /** Counts what an account sends over links of one kind. Thread: any. */
  public interface Meter {
    void sent(long messages, long bytes);
  }

  /**
   * Makes a receiver.
   *
   * @param account name of the account
   * @param heads writes the beginnings of its frames
   * @param origin null for the clients behind a route or a gateway
   */
  public LinkReceiver(LinkRole role, String account, LinkHeads heads, LeafOrigin origin) {
    this(role, account, heads, origin, null);
  }

  private LinkReceiver(
      LinkRole role, String account, LinkHeads heads, LeafOrigin origin, WayBack wayBack) {
    this.wayBack = wayBack;
    this.role = role;
    this.start = heads.head(account, false);
    this.startWithHeaders = heads.head(account, true);
    this.heads = wayBack == null ? heads : UNFILTERED;
    this.origin = origin;
    this.cluster = origin == null ? NOTHING : origin.cluster().getBytes(UTF_8);
  }

  /** Null for the clients behind a route or a gateway. */
  public LeafOrigin origin() {
    return origin;
  }

  /** The name of the origin cluster, empty for none. Not to be changed. */
  public byte[] cluster() {
    return cluster;
  }

  /**
   * The origin that a route or a gateway learns with the messages of this link, null for none. Not
   * to be changed.
   */
  public byte[] originFor(LinkReceiver to) {
    if (to.role == LinkRole.GATEWAY) {
      boolean mayReturn =
          cluster.length > 0 && role != LinkRole.HUB && to.leafClusters.test(origin.cluster());
      return mayReturn ? cluster : null;
    }
    if (to.role != LinkRole.ROUTE) {
      return null;
    }
    if (cluster.length > 0) {
      return cluster;
    }
    return origin != null && to.heads.knowsUnnamedOrigin() ? UNNAMED_ORIGIN : null;
  }

  /** Sets the leaf clusters that messages may reach through this gateway. Asked on any thread. */
  public void reaches(Predicate<String> clusters) {
    leafClusters = clusters;
  }

  /** Keeps the messages of other leaf node connections from this one. */
  public void isolate() {
    isolated = true;
  }

  /** True if it is isolated, and another link stands for leaf nodes, here or behind a route. */
  public boolean isIsolatedFrom(LinkReceiver from) {
    return from.origin != null && isolated && from.wayBack == null; // it has asked for a reply
  }

  /**
   * True if a message of another link would return to the cluster that it came from (QG-05,
   * LEAF-05).
   *
   * @param imported true if the message has come into another account since
   */
  public boolean leadsBack(LinkReceiver from, boolean imported) {
    boolean same = cluster.length > 0 && Arrays.equals(cluster, from.cluster);
    if (!imported) {
      return same;
    }
    // Each server of a leaf cluster gets the message from the hub, which may import it too.
    return from.role == LinkRole.HUB
        && (role == LinkRole.ROUTE
            || (role == LinkRole.HUB && (same || cluster.length == 0 || from.cluster.length == 0)));
  }

  /**
   * The receiver of replies that go to a subject with a gateway prefix. It keeps nothing of the
   * plugin.
   */
  public static LinkReceiver wayBack(
      LinkRole role,
      String account,
      LinkHeads heads,
      LeafOrigin origin,
      byte[] prefix,
      WayBack kind) {
    return new LinkReceiver(
        role, account, (name, headers) -> join(heads.head(name, headers), prefix, 0), origin, kind);
  }

  /** Whether this way back puts a prefix before its replies. */
  boolean leadsBackTo(byte[] prefix) {
    byte[] head = start(false);
    return head.length >= prefix.length
        && Arrays.equals(head, head.length - prefix.length, head.length, prefix, 0, prefix.length);
  }

  /** Null for ordinary interest. */
  WayBack wayBack() {
    return wayBack;
  }

  /**
   * Describes a gateway: what leads replies back to this server, and how many gateways are nearer.
   */
  public void place(byte[] prefix, int nearer) {
    replyPrefix = prefix;
    rank = nearer;
  }

  /** Empty for all but gateways. Not to be changed. */
  byte[] replyPrefix() {
    return replyPrefix;
  }

  /** Members of queue groups with a greater distance get only what no nearer member takes. */
  int distance() {
    return role == LinkRole.GATEWAY ? 2 + rank : origin == null ? 0 : 1;
  }

  /**
   * True if the server gets messages.
   *
   * @param from the link that they came by, null for a client of this server
   */
  boolean takes(LinkRole from) {
    return !ended() && Audience.reaches(from, role);
  }

  public LinkRole role() {
    return role;
  }

  /** The stored subjects whose messages the server may be delivered, null for all. */
  public ReadLimit readLimit() {
    return readLimit.get();
  }

  public void readLimit(Supplier<ReadLimit> current) {
    readLimit = current;
  }

  public Meter meter() {
    return meter;
  }

  public void meter(Meter ofAccount) {
    meter = ofAccount;
  }

  @Override
  public boolean denies(byte[] subject, byte[] queue) {
    return !allows(subject, 0, subject.length);
  }

  boolean allows(byte[] buffer, int offset, int length) {
    return heads.allows(buffer, offset, length);
  }

  /** What stands before the subject in a frame. Not to be changed. */
  public byte[] start(boolean headers) {
    return headers ? startWithHeaders : start;
  }

  byte[] head(byte[] subject, boolean headers) {
    byte[] head = join(start(headers), subject, 1);
    head[head.length - 1] = ' ';
    return head;
  }

  private static byte[] join(byte[] first, byte[] second, int room) {
    byte[] both = Arrays.copyOf(first, first.length + second.length + room);
    System.arraycopy(second, 0, both, first.length, second.length);
    return both;
  }

  /** Ends it, see {@link SubscriptionIndex#end}. */
  void end() {
    heads = ENDED;
    leafClusters = NO_CLUSTERS;
    readLimit = () -> ReadLimit.NOTHING; // lets go of the link
  }

  /** True if the link is lost. */
  boolean ended() {
    return heads == ENDED;
  }
}
