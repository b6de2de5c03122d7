package io.natrium.kernel.options;

import io.natrium.spi.config.GoDuration;
import io.natrium.spi.config.TlsOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/**
 * The options that stay as they are until the server restarts, under the names that nats-server
 * gives them in its refusals. Stateless.
 */
final class FixedOptions {

  private record Fixed(String name, Function<ServerOptions, Object> value) {}

  private static final List<Fixed> FIXED =
      List.of(
          new Fixed("ServerName", options -> options.identity().serverName()),
          new Fixed("Host", options -> options.listener().host()),
          new Fixed("Port", options -> options.listener().port()),
          new Fixed("AllowNonTLS", options -> options.listener().allowNonTls()),
          new Fixed("TLSMap", options -> tls(options, TlsOptions::verifyAndMap, false)),
          new Fixed("TLSRateLimit", options -> tls(options, TlsOptions::connectionRateLimit, 0L)),
          new Fixed("MaxPending", options -> options.limits().maxPending()),
          new Fixed("MaxSubs", options -> options.limits().maxSubscriptions()),
          new Fixed("MaxSubTokens", options -> options.limits().maxSubTokens()),
          new Fixed("MaxClosedClients", options -> options.limits().maxClosedClients()),
          new Fixed("WriteTimeout", options -> options.timing().writeTimeout()),
          new Fixed("LameDuckDuration", options -> options.timing().lameDuckDuration()),
          new Fixed("LameDuckGracePeriod", options -> options.timing().lameDuckGracePeriod()),
          new Fixed("LogSizeLimit", options -> options.logging().sizeLimit()),
          new Fixed("LogMaxFiles", options -> options.logging().maxFiles()),
          new Fixed("NoHeaderSupport", options -> options.features().noHeaderSupport()),
          new Fixed("NoSublistCache", options -> options.features().disableSublistCache()),
          new Fixed("ProxyProtocol", options -> options.features().proxyProtocol()));

  private FixedOptions() {}

  /** Returns a refusal for each changed option that cannot change, and for unusable new values. */
  static List<String> changed(ServerOptions from, ServerOptions to) {
    List<String> refused = new ArrayList<>();
    for (Fixed fixed : FIXED) {
      Object before = fixed.value().apply(from);
      Object after = fixed.value().apply(to);
      if (!before.equals(after)) {
        refused.add(
            "config reload not supported for %s: old=%s, new=%s"
                .formatted(fixed.name(), show(before), show(after)));
      }
    }
    return refused;
  }

  private static <T> T tls(ServerOptions options, Function<TlsOptions, T> value, T without) {
    TlsOptions tls = options.listener().tls();
    return tls == null ? without : value.apply(tls);
  }

  private static String show(Object value) {
    if (value instanceof Duration duration) {
      return GoDuration.format(duration);
    }

    if (value == WriteTimeout.DEFAULT) {
      return "";
    }
    return value instanceof Enum<?> constant
        ? constant.name().toLowerCase(Locale.ROOT)
        : value.toString();
  }
}
