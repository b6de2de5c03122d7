package io.natrium.opentelemetry;

import io.natrium.shared.http.ProxyOption;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.config.ConfigView;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.ReloadPlan;
import io.natrium.spi.config.Url;
import io.natrium.spi.wire.Quoted;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Reads {@code plugins.opentelemetry}; {@code onChange} takes the collector of a reload. */
record ExportSection(Consumer<Collector> onChange, Map<String, String> environment)
    implements ConfigSection<ExportOptions> {

  @Override
  public String name() {
    return "opentelemetry";
  }

  @Override
  public Set<String> keys() {
    return Set.of("plugins.opentelemetry");
  }

  @Override
  public ExportOptions defaults() {
    return ExportOptions.OFF;
  }

  /** The options of an empty block. */
  private static ExportOptions of(OtelVariables variables) {
    String endpoint = variables.endpoint();
    return endpoint.isEmpty()
        ? ExportOptions.OFF
        : new ExportOptions(
            endpoint,
            variables.headers(),
            variables.caFile(),
            ProxyOption.jvm(),
            variables.resource(),
            Set.of(),
            100,
            variables.timeout().orElse(ExportOptions.TIMEOUT),
            ExportOptions.MAX_RETRIES);
  }

  @Override
  public ExportOptions read(ConfigFields fields, Problems problems) {
    boolean readsVariables = fields.bool("environment").orElse(true);
    if (!readsVariables && fields.map().entries().size() == 1) {
      return ExportOptions.OFF;
    }
    OtelVariables variables =
        new OtelVariables(
            readsVariables ? environment : Map.of(),
            warning -> problems.warning(Position.none(), warning));
    if (fields.map().isEmpty()) {
      return of(variables);
    }
    long sampling =
        fields
            .value("sampling")
            .map(value -> ConfigFields.percentage(value).orElse(-1))
            .orElse(100L);
    if (sampling < 0 || sampling > 100) {
      fields.error("sampling", "sampling is a percentage from 0 to 100, such as \"10%\"");
    }
    Map<String, String> headers = fields.textMap("headers").orElse(Map.of());
    headers.forEach(
        (name, value) -> {
          if (!Collector.isHeader(name, value)) {
            fields.error(
                "headers",
                "header " + Quoted.of(name) + " has a character that HTTP does not allow");
          }
        });
    boolean fromVariables = !fields.has("endpoint") && variables.namesEndpoint();
    String endpoint = fromVariables ? variables.endpoint() : endpoint(fields);
    if (fields.has("ca_file") && endpoint.startsWith("http:")) {
      fields.error("ca_file", "ca_file needs an endpoint with https");
    }
    // The secrets for the collector that the variables name are not for another.
    boolean sameCollector = fromVariables || !variables.namesEndpoint();
    Duration timeout =
        fields.duration("timeout").or(variables::timeout).orElse(ExportOptions.TIMEOUT);
    if (timeout.toMillis() <= 0 || timeout.toMillis() > Integer.MAX_VALUE) {
      fields.error("timeout", "timeout is a positive duration, such as \"10s\"");
    }
    Map<String, String> resource = variables.resource();
    fields.textMap("resource").ifPresent(resource::putAll);
    return new ExportOptions(
        endpoint,
        sameCollector && !fields.has("headers") ? variables.headers() : headers,
        fields.text("ca_file").orElse(sameCollector ? variables.caFile() : ""),
        ProxyOption.read(fields, "proxy").orElseGet(ProxyOption::jvm),
        resource,
        Set.copyOf(fields.texts("accounts").orElse(List.of())),
        (int) sampling,
        timeout,
        fields.smallInteger("max_retries").orElse(ExportOptions.MAX_RETRIES));
  }

  private static String endpoint(ConfigFields fields) {
    try {
      Url url = Collector.url(fields.text("endpoint").orElse(""));
      return (url.path().length() > 1 ? url : url.withPath("/v1/traces")).toUri().toString();
    } catch (IllegalArgumentException malformed) {
      fields.error(
          "endpoint", "endpoint is a URL without credentials, such as \"http://localhost:4318\"");
      return "";
    }
  }

  @Override
  public void test(ExportOptions own, ConfigView all, Problems problems) {
    try {
      Collector.of(own);
    } catch (IOException e) {
      problems.error(Position.none(), e.getMessage());
    }
  }

  @Override
  public ReloadPlan plan(ExportOptions from, ExportOptions to) {
    if (from.equals(to) && to.caFile().isEmpty()) {
      return ReloadPlan.unchanged();
    }
    try {
      Collector collector = Collector.of(to);
      return ReloadPlan.apply(() -> onChange.accept(collector));
    } catch (IOException e) {
      return ReloadPlan.reject(e.getMessage());
    }
  }
}
