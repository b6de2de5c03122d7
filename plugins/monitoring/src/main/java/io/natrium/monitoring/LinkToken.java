package io.natrium.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;

/**
 * The secret in the link that the log prints, with which the dashboard connects without
 * credentials. The link has it in its fragment, and the page shows it as the WebSocket subprotocol
 * {@code token.SECRET}, so it stays out of access logs. Thread: any.
 */
final class LinkToken {

  private static final int BYTES = 16;

  private String secret = "";

  /** Made at its first use, because a server with users seldom needs it. */
  private synchronized String secret() {
    if (secret.isEmpty()) {
      byte[] random = new byte[BYTES];
      new SecureRandom().nextBytes(random);
      secret = HexFormat.of().formatHex(random);
    }
    return secret;
  }

  /** The link, given the URL of the dashboard. */
  String link(String page) {
    return page + "#/messages?token=" + secret();
  }

  synchronized boolean isAmong(List<String> subprotocols) {
    byte[] expected = ("token." + secret).getBytes(UTF_8);
    return !secret.isEmpty()
        && subprotocols.stream()
            .anyMatch(shown -> MessageDigest.isEqual(expected, shown.getBytes(UTF_8)));
  }
}
