package io.natrium.shared.link.config;

import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.HostPort;
import io.natrium.spi.config.Problems;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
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

  /**
   * Reads a URL, or a list of them.
   *
   * @param kind {@code route} or {@code gateway}, for errors
   */
  public static List<LinkUrl> urls(ConfigFields block, String field, String kind) {
    List<LinkUrl> urls = new ArrayList<>();
    for (String url : new LinkedHashSet<>(block.texts(field).orElse(List.of()))) {
      try {
        urls.add(LinkUrl.parse(url));
      } catch (IllegalArgumentException wrong) {
        String shown = url.replaceFirst("(://).*@", "$1[REDACTED]@");
        block.error(
            field, "error parsing " + kind + " url [\"" + shown + "\"]: write nats://host:port");
      }
    }
    return urls;
  }

  /** A block that another plugin owns, which also reports what is wrong with it. */
  public static Optional<ConfigFields> foreignBlock(ConfigFields fields, String key) {
    return ConfigFields.of(fields.root(), new Problems()).fields(key);
  }

  /**
   * Whether a reload leaves a listener where it is. Port -1 stands for the one in use.
   *
   * @param boundPort 0 if nothing listens
   */
  public static boolean stays(HostPort from, HostPort to, int boundPort) {
    return from.equals(to)
        || (from.host().equals(to.host())
            && boundPort > 0
            && (to.port() == -1 || to.port() == boundPort));
  }
}
