package io.natrium.kernel.interest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.link.LinkHeads;
import io.natrium.spi.link.LinkRole;
import java.util.Arrays;

/**
 * The server at the other end of a link, within one account. Thread: any; ended by the loop of the
 * link.
 */
public final class LinkReceiver implements DeliveryFilter {

  private static final byte[] NOTHING = {};
  private static final LinkHeads ENDED = (account, subject, headers) -> NOTHING;

  private final LinkRole role;
  private final String account;
  private final LeafOrigin origin;
  private final byte[] cluster;
  private final boolean wayBack;
  private volatile byte[] replyPrefix = NOTHING;
  private volatile int rank;
  private volatile LinkHeads heads;
  private volatile Meter meter = (messages, bytes) -> {};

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
    this(role, account, heads, origin, false);
  }

  private LinkReceiver(
      LinkRole role, String account, LinkHeads heads, LeafOrigin origin, boolean wayBack) {
    this.wayBack = wayBack;
    this.role = role;
    this.account = account;
    this.heads = heads;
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
      LinkRole role, String account, LinkHeads heads, LeafOrigin origin, byte[] prefixed) {
    byte[] with = heads.head(account, prefixed, true);
    byte[] without = heads.head(account, prefixed, false);
    return new LinkReceiver(
        role, account, (name, subject, headers) -> headers ? with : without, origin, true);
  }

  boolean isWayBack() {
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
   * True if the server gets messages on a subject.
   *
   * @param from the link that they came by, null for a client of this server
   */
  boolean takes(LinkRole from, byte[] subject) {
    return !ended() && Audience.reaches(from, role, subject);
  }

  public LinkRole role() {
    return role;
  }

  public Meter meter() {
    return meter;
  }

  public void meter(Meter ofAccount) {
    meter = ofAccount;
  }

  @Override
  public boolean denies(byte[] subject, byte[] queue) {
    return !heads.allows(subject);
  }

  byte[] head(byte[] subject, boolean headers) {
    return heads.head(account, subject, headers);
  }

  /** Ends it, see {@link SubscriptionIndex#end}. */
  void end() {
    heads = ENDED;
  }

  /** True if the link is lost. */
  boolean ended() {
    return heads == ENDED;
  }
}
