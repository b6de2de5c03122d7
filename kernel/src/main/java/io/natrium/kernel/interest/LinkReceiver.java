package io.natrium.kernel.interest;

import io.natrium.spi.link.LinkHeads;
import io.natrium.spi.link.LinkRole;

/**
 * The server at the other end of a link, within one account. Thread: any; ended by the loop of the
 * link.
 */
public final class LinkReceiver {

  private static final byte[] NO_HEAD = {};
  private static final LinkHeads ENDED = (account, subject, headers) -> NO_HEAD;

  private final LinkRole role;
  private final String account;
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
   */
  public LinkReceiver(LinkRole role, String account, LinkHeads heads) {
    this.role = role;
    this.account = account;
    this.heads = heads;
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
