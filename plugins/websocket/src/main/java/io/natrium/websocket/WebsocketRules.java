package io.natrium.websocket;

import io.natrium.spi.config.ConfigView;
import io.natrium.spi.config.HostPort;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.Problems;
import io.natrium.spi.transport.EndpointAccessReader;
import java.util.Locale;
import java.util.Set;

/** The rules that a WebSocket listener has to keep. Confined to one check. */
final class WebsocketRules {

  private static final Set<String> RESERVED =
      Set.of("host", "content-length", "connection", "upgrade", "nats-no-masking");
  private final WebsocketOptions options;
  private final ConfigView all;
  private final Position position;
  private final Problems problems;

  WebsocketRules(WebsocketOptions options, ConfigView all, Position position, Problems problems) {
    this.options = options;
    this.all = all;
    this.position = position;
    this.problems = problems;
  }

  void check() {
    if (options.tls().isEmpty() && !options.noTls()) {
      error("websocket requires TLS configuration");
    }
    for (String origin : options.allowedOrigins()) {
      try {
        Origin.parse(origin);
      } catch (IllegalArgumentException wrong) {
        error("unable to parse allowed origin: " + wrong.getMessage());
      }
    }
    checkAdvertise();
    new EndpointAccessReader("websocket").check(options.access(), all, position, problems);
    String jwtCookie = options.cookies().jwt();
    if (!jwtCookie.isEmpty() && !EndpointAccessReader.hasOperators(all)) {
      error(
          "trusted operators or trusted keys configuration is required for JWT authentication via"
              + " cookie \""
              + jwtCookie
              + '"');
    }
    options.headers().forEach(this::checkHeader);
  }

  private void error(String text) {
    problems.error(position, text);
  }

  private void checkAdvertise() {
    String advertise = options.advertise();
    if (advertise.lastIndexOf(':') > advertise.lastIndexOf(']')) {
      try {
        HostPort.parse(advertise);
      } catch (IllegalArgumentException wrong) {
        error("websocket advertise: " + wrong.getMessage());
      }
    }
  }

  private void checkHeader(String name, String value) {
    String lower = name.toLowerCase(Locale.ROOT);
    if (RESERVED.contains(lower)) {
      error("websocket: invalid header \"" + name + "\" not allowed");
    } else if (lower.startsWith("sec-websocket-")) {
      error("websocket: invalid header \"" + name + "\", \"Sec-WebSocket-\" prefix not allowed");
    } else if (!Headers.isToken(name) || !Headers.isValue(value)) {
      error("websocket: header \"" + name + "\" has characters that HTTP does not allow");
    }
  }
}
