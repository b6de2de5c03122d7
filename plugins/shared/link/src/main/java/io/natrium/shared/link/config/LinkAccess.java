package io.natrium.shared.link.config;

import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.TlsOptions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What other servers have to show to connect. Immutable. Its text form hides the password.
 *
 * @param user empty if they need not show anything
 * @param password in clear or as a bcrypt hash
 * @param timeout time for the handshake of a server that connects
 */
public record LinkAccess(String user, String password, Duration timeout) {

  /** Lets every server in. */
  public static LinkAccess open(Optional<TlsOptions> tls) {
    return new LinkAccess(
        "", "", tls.map(options -> options.timeout().plusSeconds(1)).orElse(Duration.ofSeconds(2)));
  }

  /**
   * Reads the fields of a block {@code authorization}.
   *
   * @param kind {@code Cluster} or {@code Gateway}, for errors
   */
  public static LinkAccess read(ConfigFields fields, String kind, Optional<TlsOptions> tls) {
    refuse(fields, "users", kind + " authorization does not allow multiple users");
    refuse(fields, "token", kind + " authorization does not support tokens");
    refuse(fields, "auth_callout", kind + " authorization does not support callouts");
    String user = fields.text("user", "username").orElse("");
    return new LinkAccess(
        user, fields.password(!user.isEmpty(), "pass", "password"), timeout(fields, tls));
  }

  /** Reads the time for a handshake from a block {@code authorization}. */
  public static Duration timeout(ConfigFields fields, Optional<TlsOptions> tls) {
    return fields
        .authorizationTimeout()
        .filter(time -> !time.isNegative())
        .orElse(open(tls).timeout());
  }

  private static void refuse(ConfigFields fields, String name, String error) {
    fields.value(name).ifPresent(value -> fields.error(name, error));
  }

  /** True if the password is a bcrypt hash. */
  public boolean isHashed() {
    return password.startsWith("$2");
  }

  /**
   * Adds the credentials to an address that another server has named. With a hashed password, only
   * the configured URLs know what to show.
   */
  public LinkUrl credentialsFor(LinkUrl address, List<LinkUrl> configured) {
    return configured.stream()
        .filter(url -> isHashed() && !url.user().isEmpty())
        .findFirst()
        .map(url -> address.withCredentials(url.user(), url.password()))
        .orElseGet(() -> address.withCredentials(user, password));
  }

  @Override
  public String toString() {
    return "LinkAccess[user=" + user + ", password hidden]";
  }
}
