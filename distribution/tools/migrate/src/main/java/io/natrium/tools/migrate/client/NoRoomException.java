package io.natrium.tools.migrate.client;

/** A server is full. That passes only slowly, if at all, as when it uploads to an archive. */
public final class NoRoomException extends UnavailableException {
  private static final long serialVersionUID = 1L;

  public NoRoomException(String reason) {
    super(reason);
  }

  @Override
  public boolean lacksRoom() {
    return true;
  }
}
