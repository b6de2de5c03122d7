package io.natrium.shared.raft;

/**
 * The wait of a leader that hands over, until its successor serves. The successor serves once an
 * entry of its term is committed. Owner: the shard.
 */
public final class Succession {

  private final Group group;
  private boolean isPending;
  private int term;
  private long deadline;

  Succession(Group group) {
    this.group = group;
  }

  void begin() {
    isPending = true;
    term = group.log().term();
    deadline = group.host().now() + group.host().timeout();
  }

  /** Sends to the state of a peer. Like any frame it may get lost, or come twice or late. */
  public void relay(String peer, byte[] body) {
    group.send(peer, new PeerMessage.Relayed(term, body));
    group.wake();
  }

  /** Whether a peer leads, and was elected right after the term that this member has given up. */
  public boolean isTakenOverBy(String peer) {
    return follows(term) && group.leader().equals(peer);
  }

  /** Whether no election lies between a term and the present one. */
  public boolean follows(int formerTerm) {
    return group.log().term() == formerTerm + 1;
  }

  /** Whether a term has yet to end, as far as this member knows. */
  public boolean isCurrent(int someTerm) {
    return group.log().term() == someTerm;
  }

  /** Runs a task after about so many ns. */
  public void after(long delay, Runnable task) {
    group.host().schedule(group, delay, task);
  }

  /** The ns that a successor has to take over. */
  public long timeout() {
    return group.host().timeout();
  }

  /** The monotonic clock in ns. Thread: any. */
  public long now() {
    return group.host().now();
  }

  boolean isPending() {
    return isPending;
  }

  /** Ends the wait if the successor serves or is overdue. */
  void run() {
    if (isPending && (group.log().applied().term() > term || group.host().now() > deadline)) {
      end();
    }
  }

  void end() {
    if (isPending) {
      isPending = false;
      group.state().redirect();
    }
  }
}
