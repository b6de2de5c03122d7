package io.natrium.mqtt.will;

/** Another connection or server has taken a session. */
public final class SessionLostException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  SessionLostException() {
    super("another server has taken the session", null, false, false);
  }
}
