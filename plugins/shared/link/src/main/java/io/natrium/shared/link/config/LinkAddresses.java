package io.natrium.shared.link.config;

import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.HostPort;
import java.util.Optional;

/** Reads the addresses of a listener for other servers. Thread: the reader of the configuration. */
public final class LinkAddresses {

  private static final String DEFAULT_HOST = "0.0.0.0";
  private static final int MAX_PORT = 65_535;

  private LinkAddresses() {}

  /** Reads {@code listen}, {@code host} and {@code port}; the port is 0 if none is named. */
  public static HostPort listen(ConfigFields block) {
    Optional<HostPort> listen = block.listen("listen");
    String host = block.text("host", "net").or(() -> listen.map(HostPort::host)).orElse("");
    int port = block.smallInteger("port").orElse(listen.map(HostPort::port).orElse(0));
    if (port < -1 || port > MAX_PORT) {
      block.error(block.has("port") ? "port" : "listen", "port " + port + " is out of range");
    }
    return new HostPort(host.isEmpty() ? DEFAULT_HOST : host, port);
  }

  /** A host, whose port is then that of the listener, or both. */
  public static Optional<HostPort> advertise(ConfigFields block, String... names) {
    return block
        .text(names)
        .filter(text -> !text.isEmpty())
        .flatMap(
            text -> {
              try {
                return Optional.of(
                    text.lastIndexOf(':') <= text.lastIndexOf(']')
                        ? new HostPort(text, 0)
                        : HostPort.parse(text));
              } catch (IllegalArgumentException wrong) {
                block.error(names[0], wrong.getMessage());
                return Optional.empty();
              }
            });
  }
}
