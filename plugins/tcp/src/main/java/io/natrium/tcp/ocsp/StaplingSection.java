package io.natrium.tcp.ocsp;

import io.natrium.shared.http.Authorities;
import io.natrium.shared.http.ProxyOption;
import io.natrium.spi.config.ConfigBoolean;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigInteger;
import io.natrium.spi.config.ConfigList;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.config.ConfigText;
import io.natrium.spi.config.ConfigValue;
import io.natrium.spi.config.ConfigView;
import io.natrium.spi.config.GoDuration;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.ReloadPlan;
import io.natrium.spi.config.TlsOptions;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/** Reads {@code ocsp}. Thread: whoever reads the configuration. */
public final class StaplingSection implements ConfigSection<StaplingOptions> {

  /** Tells what would keep a listener from opening with a {@code tls} block. */
  public interface ListenerTest {
    void test(TlsOptions tls, Position position, Problems problems);
  }

  private static final String KEY = "ocsp";
  private static final String PREFIX = "error parsing ocsp config: ";
  private static final int MAX_RESPONDERS = 16;
  private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(5);

  private final BiFunction<StaplingOptions, StaplingOptions, ReloadPlan> planning;
  private final Runnable abandoning;
  private final ListenerTest testing;

  public StaplingSection(
      BiFunction<StaplingOptions, StaplingOptions, ReloadPlan> planning,
      Runnable abandoning,
      ListenerTest testing) {
    this.testing = testing;
    this.planning = planning;
    this.abandoning = abandoning;
  }

  /**
   * Tests the certificates of the listeners for clients, routes and gateways, whose status this
   * section is about and which the server leaves to the transport.
   */
  @Override
  public void test(StaplingOptions own, ConfigView all, Problems problems) {
    all.root()
        .find("tls")
        .ifPresent(block -> testing.test(read(block), block.keyPosition(), problems));
    ConfigFields root = ConfigFields.of(all.root(), new Problems());
    for (String link : List.of("cluster", "gateway")) {
      root.fields(link)
          .flatMap(block -> block.entry("tls"))
          .ifPresent(block -> testing.test(read(block).mutual(), block.keyPosition(), problems));
    }
    MissingCaFiles.report(all.root(), problems);
  }

  private static TlsOptions read(ConfigMap.Entry tls) {
    return TlsOptions.read(tls, new Problems(), false);
  }

  @Override
  public String name() {
    return KEY;
  }

  @Override
  public Set<String> keys() {
    return Set.of(KEY);
  }

  @Override
  public StaplingOptions defaults() {
    return StaplingOptions.DEFAULTS;
  }

  @Override
  public StaplingOptions read(ConfigFields fields, Problems problems) {
    ConfigMap.Entry entry = fields.entry(KEY).orElseThrow();
    if (entry.value() instanceof ConfigBoolean flag) {
      return flag.value()
          ? StaplingOptions.DEFAULTS
          : new StaplingOptions(StaplingOptions.Mode.NEVER, List.of());
    }
    if (entry.value() instanceof ConfigMap block) {
      return block(block, problems);
    }
    problems.error(
        entry.keyPosition(),
        PREFIX + "expected true, false or a map with mode, but got " + entry.value().kind());
    return StaplingOptions.DEFAULTS;
  }

  private static StaplingOptions block(ConfigMap block, Problems problems) {
    StaplingOptions.Mode mode = StaplingOptions.Mode.AUTO;
    List<URI> responders = List.of();
    Duration skew = StaplingOptions.DEFAULT_CLOCK_SKEW;
    Optional<ProxyOption> proxy = Optional.empty();
    Optional<Authorities> authorities = Optional.empty();
    ConfigFields fields = ConfigFields.of(block, problems);
    for (ConfigMap.Entry field : block.entries()) {
      switch (ConfigMap.fold(field.key())) {
        case "mode" -> mode = mode(field, problems);
        case "url", "urls" -> responders = responders(field, problems);
        case "allowed_clockskew" -> skew = clockSkew(field, problems);
        case "proxy" -> proxy = ProxyOption.read(fields, "proxy");
        case "ca_file" -> authorities = Authorities.read(fields, "ca_file");
        default ->
            problems.error(
                field.keyPosition(), PREFIX + "unsupported field \"" + field.key() + '"');
      }
    }
    return new StaplingOptions(
        mode, responders, skew, proxy.orElseGet(ProxyOption::environmentThenJvm), authorities);
  }

  private static Duration clockSkew(ConfigMap.Entry field, Problems problems) {
    try {
      Duration skew = secondsOrDuration(field.value());
      if (skew.isNegative() || skew.compareTo(MAX_CLOCK_SKEW) > 0) {
        throw new IllegalArgumentException(
            GoDuration.format(skew) + " is not between 0 and " + GoDuration.format(MAX_CLOCK_SKEW));
      }
      return skew;
    } catch (IllegalArgumentException wrong) {
      problems.error(
          field.keyPosition(), "error parsing ocsp allowed_clockskew: " + wrong.getMessage());
      return StaplingOptions.DEFAULT_CLOCK_SKEW;
    }
  }

  private static Duration secondsOrDuration(ConfigValue value) {
    if (value instanceof ConfigInteger seconds) {
      return Duration.ofNanos(TimeUnit.SECONDS.toNanos(seconds.value())); // saturates
    }
    if (value instanceof ConfigText text) {
      return GoDuration.parse(text.value());
    }
    throw new IllegalArgumentException(
        "unsupported type: expected seconds or a duration, but got " + value.kind());
  }

  private static StaplingOptions.Mode mode(ConfigMap.Entry field, Problems problems) {
    for (StaplingOptions.Mode mode : StaplingOptions.Mode.values()) {
      if (field.value() instanceof ConfigText text && mode.name().equalsIgnoreCase(text.value())) {
        return mode;
      }
    }
    problems.error(
        field.keyPosition(), PREFIX + "unsupported mode, it may be auto, always, must or never");
    return StaplingOptions.Mode.AUTO;
  }

  private static List<URI> responders(ConfigMap.Entry field, Problems problems) {
    List<ConfigValue> values =
        field.value() instanceof ConfigList list ? list.values() : List.of(field.value());
    List<URI> responders = new ArrayList<>();
    for (ConfigValue value : values) {
      if (!(value instanceof ConfigText text)) {
        problems.error(
            field.keyPosition(),
            PREFIX + '"' + field.key() + "\" must hold URLs, not " + value.kind());
      } else if (!text.value().isEmpty()) {
        try {
          responders.add(Responders.address(text.value()).toUri());
        } catch (IllegalArgumentException e) {
          problems.error(field.keyPosition(), PREFIX + '"' + text.value() + "\" is no URL of HTTP");
        }
      }
    }
    if (responders.size() > MAX_RESPONDERS) {
      problems.error(field.keyPosition(), PREFIX + "more than " + MAX_RESPONDERS + " responders");
    }
    return responders;
  }

  @Override
  public ReloadPlan plan(StaplingOptions from, StaplingOptions to) {
    return planning.apply(from, to);
  }

  @Override
  public void abandon() {
    abandoning.run();
  }
}
