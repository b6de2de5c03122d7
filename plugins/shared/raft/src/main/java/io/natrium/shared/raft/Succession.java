package io.natrium.shared.raft;

/**
 * The wait of a leader that hands over, until its successor serves. The successor serves once an
 * entry of its term is committed. Owner: the shard.
 */
final class Succession {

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
