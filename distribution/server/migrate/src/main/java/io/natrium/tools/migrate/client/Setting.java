package io.natrium.tools.migrate.client;

import java.util.Locale;

/** What the {@code nats} CLI takes to reach a server, by its flag and its field in a context. */
public enum Setting {
  URL("url"),
  CONTEXT(""),
  USER("user"),
  PASSWORD("password"),
  TOKEN("token"),
  CREDS("creds"),
  NKEY("nkey"),
  JWT("user_jwt"),
  SEED("user_seed"),
  TLSCERT("cert"),
  TLSKEY("key"),
  TLSCA("ca"),
  TLSFIRST("tls_first"),
  JS_DOMAIN("jetstream_domain"),
  JS_API_PREFIX("jetstream_api_prefix"),
  INBOX_PREFIX("inbox_prefix");

  private final String field;

  Setting(String field) {
    this.field = field;
  }

  String field() {
    return field;
  }

  /** Its flag for the side {@code from} or {@code to}. */
  public String flag(String side) {
    return "--"
        + side
        + (this == URL ? "" : '-' + name().toLowerCase(Locale.ROOT).replace('_', '-'));
  }

  String variable(String side) {
    return "NATRIUM_" + side.toUpperCase(Locale.ROOT) + '_' + name();
  }
}
