package io.natrium.kernel.system;

import io.natrium.kernel.system.NameTable.Holder;
import io.natrium.shared.system.DocumentRegistry;
import io.natrium.spi.Registration;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.HealthCheck;
import io.natrium.spi.monitor.MonitorEndpoint;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.monitor.Monitoring;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * The monitoring documents by name, for system subjects and HTTP alike. A registered document
 * replaces a provided one. Thread: any; lookups never wait.
 */
public final class MonitorRegistry implements Monitoring, DocumentRegistry {

  private static final Pattern NAME = Pattern.compile("[A-Z][A-Z0-9_]*");

  private final Holder holder;
  private final NameTable<MonitorEndpoint> endpoints;
  private final NameTable<Consumer<JsonOut>> described;
  private final NameTable<BiConsumer<String, JsonOut>> describedAccounts;
  private final NameTable<HealthCheck> checks;
  private final AtomicReference<Consumer<String>> changed;

  private record Own(String name, BiConsumer<MonitorRequest, JsonOut> content)
      implements MonitorEndpoint {

    @Override
    public void answer(MonitorRequest request, JsonOut out) {
      content.accept(request, out);
    }
  }

  /** An empty registry, as Natrium's own plugins register in it. */
  public MonitorRegistry() {
    holder = Holder.BUNDLED_PLUGIN;
    endpoints = new NameTable<>("monitoring endpoint");
    described = new NameTable<>("description of");
    describedAccounts = new NameTable<>("description of accounts:");
    checks = new NameTable<>("health of", MonitorRegistry::both);
    changed = new AtomicReference<>(name -> {});
  }

  private MonitorRegistry(MonitorRegistry shared, Holder holder) {
    this.holder = holder;
    endpoints = shared.endpoints;
    described = shared.described;
    describedAccounts = shared.describedAccounts;
    checks = shared.checks;
    changed = shared.changed;
  }

  /** The same registry for other plugins, whose names take precedence. */
  public Monitoring forThirdParties() {
    return new MonitorRegistry(this, Holder.THIRD_PARTY);
  }

  /** A check that replaced another would hide its problems. */
  private static HealthCheck both(HealthCheck first, HealthCheck second) {
    return request -> first.problem(request).or(() -> second.problem(request));
  }

  @Override
  public Registration register(MonitorEndpoint endpoint) {
    String name = endpoint.name();
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "monitoring endpoint \"" + name + "\": a name has capital letters and digits alone");
    }
    Registration registration = endpoints.add(holder, name, endpoint);
    changed.get().accept(name);
    return () -> {
      registration.close();
      changed.get().accept(name);
    };
  }

  @Override
  public void provide(String name, BiConsumer<MonitorRequest, JsonOut> content) {
    endpoints.add(Holder.KERNEL, name, new Own(name, content));
    changed.get().accept(name);
  }

  @Override
  public void onChange(Consumer<String> listener) {
    changed.set(listener);
    endpoints.view().keySet().forEach(listener);
  }

  @Override
  public Registration describe(String field, Consumer<JsonOut> value) {
    return described.add(holder, field, value);
  }

  @Override
  public Registration describeAccounts(String field, BiConsumer<String, JsonOut> value) {
    return describedAccounts.add(holder, field, value);
  }

  @Override
  public Map<String, Consumer<JsonOut>> descriptions() {
    return described.view();
  }

  @Override
  public Map<String, BiConsumer<String, JsonOut>> accountDescriptions() {
    return describedAccounts.view();
  }

  @Override
  public Registration health(String part, HealthCheck check) {
    return checks.add(holder, part, check);
  }

  @Override
  public Map<String, HealthCheck> healthChecks() {
    return checks.view();
  }

  @Override
  public Optional<MonitorEndpoint> byName(String name) {
    return Optional.ofNullable(endpoints.view().get(name));
  }

  @Override
  public Collection<MonitorEndpoint> endpoints() {
    return List.copyOf(endpoints.view().values());
  }
}
