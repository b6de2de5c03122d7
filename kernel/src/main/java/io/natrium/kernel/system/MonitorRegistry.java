package io.natrium.kernel.system;

import io.natrium.spi.Registration;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.HealthCheck;
import io.natrium.spi.monitor.MonitorEndpoint;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.monitor.Monitoring;
import io.natrium.spi.system.DocumentRegistry;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * The monitoring documents by name, for system subjects and HTTP alike. A registered document
 * replaces a provided one. Thread: any; lookups never wait.
 */
public final class MonitorRegistry implements Monitoring, DocumentRegistry {

  private static final Pattern NAME = Pattern.compile("[A-Z][A-Z0-9_]*");

  private final Map<String, MonitorEndpoint> endpoints = new ConcurrentSkipListMap<>();
  private final Map<String, MonitorEndpoint> own = new ConcurrentSkipListMap<>();
  private final Map<String, Consumer<JsonOut>> described = new ConcurrentSkipListMap<>();
  private final Map<String, BiConsumer<String, JsonOut>> describedAccounts =
      new ConcurrentSkipListMap<>();
  private final Map<String, HealthCheck> checks = new ConcurrentSkipListMap<>();
  private volatile Consumer<String> changed = name -> {};

  private record Own(String name, BiConsumer<MonitorRequest, JsonOut> content)
      implements MonitorEndpoint {

    @Override
    public void answer(MonitorRequest request, JsonOut out) {
      content.accept(request, out);
    }
  }

  private static <T> Registration add(Map<String, T> to, String name, T value, String what) {
    if (to.putIfAbsent(name, value) != null) {
      throw new IllegalStateException(
          what + " " + name + " is already registered; choose another name");
    }
    return () -> to.remove(name, value);
  }

  @Override
  public Registration register(MonitorEndpoint endpoint) {
    String name = endpoint.name();
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "monitoring endpoint \"" + name + "\": a name has capital letters and digits alone");
    }
    Registration registration = add(endpoints, name, endpoint, "monitoring endpoint");
    changed.accept(name);
    return () -> {
      registration.close();
      changed.accept(name);
    };
  }

  @Override
  public void provide(String name, BiConsumer<MonitorRequest, JsonOut> content) {
    own.put(name, new Own(name, content));
    changed.accept(name);
  }

  @Override
  public void onChange(Consumer<String> listener) {
    changed = listener;
    own.keySet().forEach(listener);
    endpoints.keySet().forEach(listener);
  }

  @Override
  public Registration describe(String field, Consumer<JsonOut> value) {
    return add(described, field, value, "description of");
  }

  @Override
  public Registration describeAccounts(String field, BiConsumer<String, JsonOut> value) {
    return add(describedAccounts, field, value, "description of accounts:");
  }

  @Override
  public Map<String, Consumer<JsonOut>> descriptions() {
    return Collections.unmodifiableMap(described);
  }

  @Override
  public Map<String, BiConsumer<String, JsonOut>> accountDescriptions() {
    return Collections.unmodifiableMap(describedAccounts);
  }

  @Override
  public Registration health(String part, HealthCheck check) {
    return add(checks, part, check, "health of");
  }

  @Override
  public Map<String, HealthCheck> healthChecks() {
    return Collections.unmodifiableMap(checks);
  }

  @Override
  public Optional<MonitorEndpoint> byName(String name) {
    return Optional.ofNullable(endpoints.getOrDefault(name, own.get(name)));
  }

  @Override
  public Collection<MonitorEndpoint> endpoints() {
    Map<String, MonitorEndpoint> all = new TreeMap<>(own);
    all.putAll(endpoints);
    return List.copyOf(all.values());
  }
}
