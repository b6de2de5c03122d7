package io.natrium.shared.raft;

/** This server does not lead the group. A change that it had begun may still take effect. */
public final class NotLeaderException extends RuntimeException {

  private static final long serialVersionUID = 1;

  /** Makes the exception for a group. */
  public NotLeaderException(String group) {
    super("This server does not lead the group " + group, null, false, false);
  }
}
