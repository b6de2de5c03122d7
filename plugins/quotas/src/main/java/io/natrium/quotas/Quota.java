package io.natrium.quotas;

import io.natrium.shared.jwt.Networks;
import io.natrium.spi.intercept.LimiterSpec;
import io.natrium.spi.intercept.PublishLimiter.Client;
import java.util.List;
import java.util.Locale;

/**
 * One entry of {@code limits}. Immutable.
 *
 * @param name the account, user or network that it is for, or {@link #ANY}
 * @param account the account in which it applies, or {@link #ANY}
 * @param shared whether all that it matches have one budget together
 * @param streams the streams that count as stored, empty for all of the account
 */
record Quota(
    Kind kind,
    String name,
    String account,
    boolean shared,
    Amount perSecond,
    Amount stored,
    List<String> streams) {

  static final String ANY = LimiterSpec.EACH_ACCOUNT;

  /** What a tenant is. */
  enum Kind {
    ACCOUNT,
    USER,
    ADDRESS;

    /** Its key in the configuration. */
    String key() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** A limit; 0 means none. */
  record Amount(long messages, long bytes) {

    boolean isSet() {
      return messages > 0 || bytes > 0;
    }
  }

  /** False for an entry that only exempts those it matches from later ones. */
  boolean isLimit() {
    return perSecond.isSet() || stored.isSet();
  }

  /** A quota applies in the system account only if it names that account. */
  boolean matches(Client client, String systemAccount) {
    boolean inAccount =
        account.equals(ANY)
            ? !client.account().equals(systemAccount)
            : account.equals(client.account());
    return inAccount
        && (name.equals(ANY)
            || (kind == Kind.ADDRESS
                ? new Networks(List.of(name)).contain(client.host())
                : name.equals(nameOf(client))));
  }

  String nameOf(Client client) {
    return switch (kind) {
      case ACCOUNT -> client.account();
      case USER -> client.user();
      case ADDRESS -> client.host();
    };
  }
}
