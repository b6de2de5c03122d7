package io.natrium.shared.link.config;

import java.util.Locale;
import java.util.Optional;

/** What a server says of the compression of its links, and what two servers agree on. */
public enum CompressionMode {
  NOT_SUPPORTED("not supported"),
  OFF("off"),
  /** Compresses if the other server wants to. */
  ACCEPT("accept"),
  /** Chooses one of the levels below by the round trip. */
  S2_AUTO("s2_auto"),
  S2_UNCOMPRESSED("s2_uncompressed"),
  S2_FAST("s2_fast"),
  S2_BETTER("s2_better"),
  S2_BEST("s2_best");

  private final String text;

  CompressionMode(String text) {
    this.text = text;
  }

  /** The name in the configuration and in INFO. */
  public String text() {
    return text;
  }

  static CompressionMode level(int number) {
    return values()[S2_UNCOMPRESSED.ordinal() + Math.min(number, 3)];
  }

  /** True for the modes in which bytes are sent in frames of S2. */
  public boolean isS2() {
    return ordinal() >= S2_AUTO.ordinal();
  }

  /**
   * Reads what a user wrote.
   *
   * @param on the mode that {@code on} means
   */
  static Optional<CompressionMode> parse(String written, CompressionMode on) {
    return switch (written.strip().toLowerCase(Locale.ROOT)) {
      case "not supported", "not_supported", "notsupported" -> Optional.of(NOT_SUPPORTED);
      case "disabled", "off", "false" -> Optional.of(OFF);
      case "accept" -> Optional.of(ACCEPT);
      case "on", "enabled", "true" -> Optional.of(on);
      case "auto", "s2_auto" -> Optional.of(S2_AUTO);
      case "fast", "s2_fast" -> Optional.of(S2_FAST);
      case "better", "s2_better" -> Optional.of(S2_BETTER);
      case "best", "s2_best" -> Optional.of(S2_BEST);
      case "uncompressed", "s2_uncompressed" -> Optional.of(S2_UNCOMPRESSED);
      default -> Optional.empty();
    };
  }

  /**
   * What this server does on a link, given what the other says in its INFO.
   *
   * @throws IllegalArgumentException if the other names a mode that does not exist
   */
  public CompressionMode agree(String other) {
    if (this == NOT_SUPPORTED || other.isEmpty() || other.equals(NOT_SUPPORTED.text)) {
      return NOT_SUPPORTED;
    }
    CompressionMode theirs =
        parse(other, S2_FAST)
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "unsupported route compression mode \"" + other + '"'));
    if (this == OFF || theirs == OFF || (this == ACCEPT && theirs == ACCEPT)) {
      return OFF;
    }
    if (this != ACCEPT) {
      return this;
    }
    return theirs == S2_AUTO ? S2_FAST : theirs;
  }
}
