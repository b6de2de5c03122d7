package io.natrium.auth.oidc;

import io.natrium.spi.auth.AuthRegistry;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.plugin.PluginExecutors;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The issuers in force with their keys. Changed by the control thread, read by any thread. */
final class Providers {

  /** Each issuer has one fetch at a time, and a reload may replace it. */
  private static final int MAX_FETCHES = 64;

  record Provider(Issuer issuer, KeyCache keys) {}

  private final Executor fetchers;
  private final ScheduledExecutorService timers;
  private final LongSupplier nanoTime;
  private final AuthRegistry auth;
  private volatile Map<String, Provider> byIssuer = Map.of();

  Providers(PluginExecutors executors, AuthRegistry auth) {
    this.auth = auth;
    fetchers = executors.elastic("keys", MAX_FETCHES);
    timers = executors.pool("timer", 1);
    nanoTime = executors::nanoTime;
  }

  /**
   * Puts options into force. All keys are fetched; until then an issuer keeps those from the same
   * place.
   */
  void follow(OidcOptions options) {
    Map<String, Provider> former = new LinkedHashMap<>(byIssuer);
    Map<String, Provider> next = new LinkedHashMap<>();
    List<KeyCache> added = new ArrayList<>();
    for (Issuer issuer : options.issuers()) {
      Provider known = former.get(issuer.name());
      KeyCache keys;
      if (known != null && known.issuer().keys().isAt(issuer.keys())) {
        former.remove(issuer.name());
        keys = known.keys();
        keys.reload(issuer.keys());
      } else {
        keys =
            new KeyCache(
                issuer.keys(), fetchers, timers, nanoTime, () -> recheckClients(issuer.name()));
        added.add(keys);
      }
      next.put(issuer.name(), new Provider(issuer, keys));
    }
    byIssuer = next;
    added.forEach(KeyCache::refresh);
    former.values().forEach(gone -> gone.keys().close());
  }

  private void recheckClients(String issuer) {
    auth.reauthenticate(login -> Token.isFrom(issuer, login));
  }

  boolean isEmpty() {
    return byIssuer.isEmpty();
  }

  @Nullable Provider of(@Nullable String issuer) {
    return issuer == null ? null : byIssuer.get(issuer);
  }

  void describe(JsonOut out) {
    out.beginObject().name("issuers").beginArray();
    byIssuer.values().forEach(provider -> provider.keys().describe(out));
    out.endArray().endObject();
  }

  /** Stops fetching. The issuers stay, so that the server does not become an open one. */
  void close() {
    byIssuer.values().forEach(provider -> provider.keys().close());
  }
}
