package io.natrium.kernel.trace;

/** The kind of a publisher or receiver, with its number in trace events. */
public enum PeerKind {
  CLIENT(0),
  ROUTER(1),
  GATEWAY(2),
  SYSTEM(3),
  LEAF(4);

  private final int code;

  PeerKind(int code) {
    this.code = code;
  }

  int code() {
    return code;
  }
}
