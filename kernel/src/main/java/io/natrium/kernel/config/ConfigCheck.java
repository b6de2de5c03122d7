package io.natrium.kernel.config;

import java.util.List;

/**
 * What a test of a configuration found that is right. Immutable.
 *
 * @param digest the digest of the configuration
 * @param advice what in it has no effect or is not reached
 * @param logins lines on the authenticators, and on what a client without credentials gets
 */
public record ConfigCheck(String digest, List<String> advice, List<String> logins) {

  /** A result that says nothing of logins. */
  public ConfigCheck(String digest, List<String> advice) {
    this(digest, advice, List.of());
  }

  public ConfigCheck {
    advice = List.copyOf(advice);
    logins = List.copyOf(logins);
  }
}
