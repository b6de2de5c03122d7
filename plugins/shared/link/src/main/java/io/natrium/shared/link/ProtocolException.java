package io.natrium.shared.link;

/** Another server broke the protocol: the connection has to be closed. */
public final class ProtocolException extends RuntimeException {

  private static final long serialVersionUID = 1;

  public ProtocolException(String message) {
    super(message);
  }
}
