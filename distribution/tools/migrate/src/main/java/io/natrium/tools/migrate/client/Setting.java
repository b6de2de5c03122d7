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

  /** Its flag for the side {@code from} or {@code to}; without a side, that of the CLI. */
  public String flag(String side) {
    String word = name().toLowerCase(Locale.ROOT).replace('_', '-');
    if (side.isEmpty()) {
      return this == URL ? "--server" : "--" + word;
    }
    return "--" + side + (this == URL ? "" : '-' + word);
  }

  String variable(String side) {
    if (side.isEmpty()) {
      return "NATS_" + (this == TLSFIRST ? name() : name().replace("TLS", ""));
    }
    return "NATRIUM_" + side.toUpperCase(Locale.ROOT) + '_' + name();
  }
}
