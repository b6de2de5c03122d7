package io.natrium.shared.http;

import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.Url;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The value of an option {@code proxy}. Its text form hides the credentials. Thread: any. */
public final class ProxyOption {
  private enum Mode {
    JVM,
    ENVIRONMENT_THEN_JVM,
    ENVIRONMENT,
    NONE,
    FIXED
  }

  private final Mode mode;
  private final Optional<Url> fixed;

  /** The JDK caches logins and connections for each of these, so it outlives single clients. */
  private final TunnelLogin tunnelLogin = new TunnelLogin();

  private ProxyOption(Mode mode, Optional<Url> fixed) {
    this.mode = mode;
    this.fixed = fixed;
  }

  /**
   * A default that leaves the choice to the JVM, which reads {@code https.proxyHost} and its like.
   */
  public static ProxyOption jvm() {
    return new ProxyOption(Mode.JVM, Optional.empty());
  }

  /** A default that leaves the choice to the JVM only if the variables give no proxy. */
  public static ProxyOption environmentThenJvm() {
    return new ProxyOption(Mode.ENVIRONMENT_THEN_JVM, Optional.empty());
  }

  /** For requests that must not leave the machine. */
  public static ProxyOption none() {
    return new ProxyOption(Mode.NONE, Optional.empty());
  }

  /** Reads a key of a block; empty if it is absent, or wrong and reported. */
  public static Optional<ProxyOption> read(ConfigFields fields, String key) {
    try {
      return fields.text(key).map(ProxyOption::parse);
    } catch (IllegalArgumentException wrong) {
      fields.error(
          key,
          key
              + " must be environment, none or a URL such as \"http://proxy.example.com:3128\": "
              + wrong.getMessage());
      return Optional.empty();
    }
  }

  /** Parses a value. The message of a failure never quotes it. */
  static ProxyOption parse(String text) {
    if (text.equalsIgnoreCase("environment")) {
      return new ProxyOption(Mode.ENVIRONMENT, Optional.empty());
    }
    if (text.equalsIgnoreCase("none")) {
      return none();
    }
    Url url = checked(Url.parse(text));
    if (url.path().length() > 1 || !url.query().isEmpty()) {
      throw new IllegalArgumentException("the URL cannot have a path or query");
    }
    if (!url.isHttp() && !url.credentials().isEmpty()) {
      throw new IllegalArgumentException("only an http proxy can have credentials");
    }
    return new ProxyOption(Mode.FIXED, Optional.of(url));
  }

  private static Url checked(Url proxy) {
    if (!proxy.scheme().matches("http|socks5h?")) {
      throw new IllegalArgumentException(
          "the scheme must be http or socks5, also for https endpoints");
    }
    if (proxy.path().contains("@") || proxy.credentials().matches("(?s).*%(?!\\p{XDigit}{2}).*")) {
      throw new IllegalArgumentException("in credentials, write / as %2F and % as %25");
    }
    return proxy;
  }

  TunnelLogin tunnelLogin() {
    return tunnelLogin;
  }

  /** Chooses the way to a URL. */
  Route route(Url target, ProxyVariables variables) throws HttpException {
    return switch (mode) {
      case JVM ->
          new Route.OfJvm(
              unused(variables, "set \"proxy: environment\" to use the proxy variables"));
      case NONE -> new Route.Direct(unused(variables, "proxy is none"));
      case FIXED ->
          new Route.Via(
              fixed.orElseThrow(),
              " (through the configured proxy)" + unused(variables, "proxy is a URL"));
      case ENVIRONMENT, ENVIRONMENT_THEN_JVM -> routeByVariables(target, variables);
    };
  }

  private Route routeByVariables(Url target, ProxyVariables variables) throws HttpException {
    String name = ProxyVariables.nameFor(target);
    try {
      Optional<Url> proxy = variables.of(target);
      if (proxy.isPresent()) {
        return new Route.Via(checked(proxy.get()), " (through the proxy in " + name + ")");
      }
    } catch (IllegalArgumentException wrong) {
      throw new HttpException(name + " is no valid proxy URL: " + wrong.getMessage(), wrong);
    }
    String note = unused(variables, variables.whyDirect(target));
    return mode == Mode.ENVIRONMENT ? new Route.Direct(note) : new Route.OfJvm(note);
  }

  private static String unused(ProxyVariables variables, String remark) {
    List<String> names = variables.present();
    return names.isEmpty()
        ? ""
        : " (%s %s set but not used; %s)"
            .formatted(String.join(", ", names), names.size() == 1 ? "is" : "are", remark);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ProxyOption option && mode == option.mode && fixed.equals(option.fixed);
  }

  @Override
  public int hashCode() {
    return Objects.hash(mode, fixed);
  }

  @Override
  public String toString() {
    return fixed.map(Url::toString).orElse(mode.name().toLowerCase(Locale.ROOT));
  }
}
