package io.natrium.opentelemetry;

import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.config.ConfigView;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.ReloadPlan;
import io.natrium.spi.wire.Quoted;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Reads {@code plugins.opentelemetry}; {@code onChange} takes the collector of a reload. */
record ExportSection(Consumer<Collector> onChange) implements ConfigSection<ExportOptions> {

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

  @Override
  public ExportOptions read(ConfigFields fields, Problems problems) {
    if (fields.map().isEmpty()) {
      return ExportOptions.OFF;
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
          if (!name.matches("[\\w.-]+") || !value.matches("[ -~]*")) {
            fields.error(
                "headers",
                "header " + Quoted.of(name) + " has a character that HTTP does not allow");
          }
        });
    String endpoint = endpoint(fields);
    if (fields.has("ca_file") && endpoint.startsWith("http:")) {
      fields.error("ca_file", "ca_file needs an endpoint with https");
    }
    return new ExportOptions(
        endpoint,
        headers,
        fields.text("ca_file").orElse(""),
        fields.textMap("resource").orElse(Map.of()),
        Set.copyOf(fields.texts("accounts").orElse(List.of())),
        (int) sampling);
  }

  private static String endpoint(ConfigFields fields) {
    String advice = "endpoint is a URL without credentials, such as \"http://localhost:4318\"";
    String text = fields.text("endpoint").orElse("");
    try {
      URI url = new URI(text);
      if (text.matches("https?://[^/@]+(/.*)?") && url.getPort() <= 0xffff) {
        return url.getPath().length() > 1 ? text : url.resolve("/v1/traces").toString();
      }
      fields.error("endpoint", advice);
    } catch (URISyntaxException e) {
      fields.error("endpoint", e.getReason() + ": " + advice);
    }
    return "";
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
