package io.natrium.spring;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Optional;
import java.util.OptionalInt;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/**
 * The property {@code natrium.server.url}. Beans get the URL of the running server. Conditions ask
 * before it can start, and get the URL that it is going to have. Thread: any.
 */
final class ServerUrlProperty extends PropertySource<Object> {

  static final String KEY = "natrium.server.url";

  /** Adds the property before any condition is evaluated. */
  static final class Initializer
      implements ApplicationContextInitializer<ConfigurableApplicationContext> {
    @Override
    public void initialize(ConfigurableApplicationContext context) {
      of(context.getEnvironment());
    }
  }

  private final ConfigurableEnvironment environment;
  private String url;
  private boolean isWithdrawn;
  private OptionalInt chosenPort = OptionalInt.empty();

  private ServerUrlProperty(ConfigurableEnvironment environment) {
    super(KEY); // with the environment as its source, the binder would search in a circle
    this.environment = environment;
  }

  /** That of an environment, to which it is added if it is missing. */
  static ServerUrlProperty of(ConfigurableEnvironment environment) {
    if (environment.getPropertySources().get(KEY) instanceof ServerUrlProperty known) {
      return known;
    }
    ServerUrlProperty added = new ServerUrlProperty(environment);
    environment.getPropertySources().addLast(added);
    return added;
  }

  @Override
  public Object getProperty(String name) {
    return name.equals(KEY) ? url() : null;
  }

  private synchronized String url() {
    if (url == null && !isWithdrawn) {
      Binder settings = Binder.get(environment);
      String host = settings.bind("natrium.server.host", String.class).orElse("127.0.0.1");
      int port = settings.bind("natrium.server.port", Integer.class).orElse(0);
      if (port <= 0) {
        port = freePort();
        chosenPort = OptionalInt.of(port);
      }
      url = "nats://" + (host.contains(":") ? '[' + host + ']' : host) + ':' + port;
    }
    return url;
  }

  private static int freePort() {
    try (ServerSocket probe = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return probe.getLocalPort();
    } catch (IOException failure) {
      throw new UncheckedIOException("there is no free port for the embedded server", failure);
    }
  }

  /** The free port that an early answer has named, and that the server is to take. */
  synchronized OptionalInt chosenPort() {
    return chosenPort;
  }

  /** The answer that was given so far. */
  synchronized Optional<String> told() {
    return Optional.ofNullable(url);
  }

  /** No embedded server starts, so the property has no value from now on. */
  synchronized void withdraw() {
    url = null;
    isWithdrawn = true;
  }

  synchronized void listensAt(String actual) {
    url = actual;
  }
}
