package io.natrium.kernel.session;

/** Counts one client among the {@link PendingLogins}. Owned by the connection's loop. */
public final class PendingLogin {

  private final PendingLogins all;
  private boolean counted = true;
  private boolean admitted;
  private boolean encrypting;

  PendingLogin(PendingLogins all) {
    this.all = all;
    all.add(1);
  }

  /** Sets whether the client still has to encrypt its connection. */
  public void encrypting(boolean begun) {
    encrypting = begun;
    leaveIfIn();
  }

  void admitted() {
    admitted = true;
    leaveIfIn();
  }

  private void leaveIfIn() {
    if (admitted && !encrypting) {
      leave();
    }
  }

  /** The client has authenticated, or its connection has closed. */
  void leave() {
    if (counted) {
      counted = false;
      all.add(-1);
    }
  }
}
