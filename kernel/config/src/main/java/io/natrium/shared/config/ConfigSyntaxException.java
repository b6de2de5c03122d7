package io.natrium.shared.config;

import io.natrium.spi.config.Position;

/** A file cannot be read or parsed. The text has the words of nats-server. */
public final class ConfigSyntaxException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final transient Position position;
  private final String text;

  public ConfigSyntaxException(Position position, String text) {
    this(position, text, null);
  }

  public ConfigSyntaxException(Position position, String text, Throwable cause) {
    super(position.known() ? position + ": " + text : text, cause);
    this.position = position;
    this.text = text;
  }

  public Position position() {
    return position == null ? Position.none() : position;
  }

  /** The message without the position. */
  public String text() {
    return text;
  }
}
