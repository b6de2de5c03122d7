package io.natrium.auth.oidc;

import io.natrium.spi.json.JsonOut;
import io.natrium.spi.plugin.PluginExecutors;
import java.util.LinkedHashMap;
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
  private volatile Map<String, Provider> byIssuer = Map.of();

  Providers(PluginExecutors executors) {
    fetchers = executors.elastic("keys", MAX_FETCHES);
    timers = executors.pool("timer", 1);
    nanoTime = executors::nanoTime;
  }

  /** Puts options into force. An issuer keeps its keys if they come from the same place. */
  void follow(OidcOptions options) {
    Map<String, Provider> former = new LinkedHashMap<>(byIssuer);
    Map<String, Provider> next = new LinkedHashMap<>();
    for (Issuer issuer : options.issuers()) {
      Provider known = former.get(issuer.name());
      KeyCache keys;
      if (known != null && known.issuer().keys().isAt(issuer.keys())) {
        former.remove(issuer.name());
        keys = known.keys();
        keys.source(issuer.keys());
      } else {
        keys = new KeyCache(issuer.keys(), fetchers, timers, nanoTime);
        keys.refresh();
      }
      next.put(issuer.name(), new Provider(issuer, keys));
    }
    byIssuer = next;
    former.values().forEach(gone -> gone.keys().close());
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
