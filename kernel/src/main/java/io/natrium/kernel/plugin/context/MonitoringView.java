package io.natrium.kernel.plugin.context;

import io.natrium.kernel.plugin.context.RegistrationLedger.Kind;
import io.natrium.spi.Registration;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.BadMonitorRequest;
import io.natrium.spi.monitor.HealthCheck;
import io.natrium.spi.monitor.Metric;
import io.natrium.spi.monitor.MonitorEndpoint;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.monitor.Monitoring;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** The registry of monitoring endpoints as one plugin sees it. Thread: any. */
record MonitoringView(Monitoring registry, StartScope scope) implements Monitoring {

  @Override
  public Registration register(MonitorEndpoint endpoint) {
    Guarded guarded = new Guarded(scope, endpoint.name(), endpoint);
    return guarded.enter(Kind.ENDPOINT, guarded.name(), () -> registry.register(guarded));
  }

  @Override
  public Registration describe(String field, Consumer<JsonOut> value) {
    PluginCode<Consumer<JsonOut>> held = new PluginCode<>(scope, scope.patient(field), value);
    return held.enter(
        Kind.ENDPOINT,
        field,
        () ->
            registry.describe(
                field,
                out -> Optional.ofNullable(held.target()).ifPresent(now -> now.accept(out))));
  }

  @Override
  public Registration describeAccounts(String field, BiConsumer<String, JsonOut> value) {
    PluginCode<BiConsumer<String, JsonOut>> held =
        new PluginCode<>(scope, scope.patient(field), value);
    return held.enter(
        Kind.ENDPOINT,
        field,
        () ->
            registry.describeAccounts(
                field,
                (account, out) ->
                    Optional.ofNullable(held.target()).ifPresent(now -> now.accept(account, out))));
  }

  @Override
  public Registration health(String part, HealthCheck check) {
    PluginCode<HealthCheck> held = new PluginCode<>(scope, scope.patient(part), check);
    return held.enter(
        Kind.ENDPOINT,
        part,
        () ->
            registry.health(
                part,
                request ->
                    Optional.ofNullable(held.target()).flatMap(now -> now.problem(request))));
  }

  @Override
  public Optional<MonitorEndpoint> byName(String name) {
    return registry.byName(name);
  }

  @Override
  public Collection<MonitorEndpoint> endpoints() {
    return registry.endpoints();
  }

  private static final class Guarded extends PluginCode<MonitorEndpoint>
      implements MonitorEndpoint {

    private final String name;

    Guarded(StartScope scope, String name, MonitorEndpoint target) {
      super(scope, scope.patient(name), target);
      this.name = name;
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public List<Metric> metrics() {
      return ask(endpoint -> List.copyOf(endpoint.metrics()), List.of());
    }

    @Override
    public void answer(MonitorRequest request, JsonOut out) {
      MonitorEndpoint asked = target();
      if (asked == null) {
        throw stopped();
      }
      long entered = enter();
      ClassLoader former = loader.enter();
      try {
        asked.answer(request, out);
      } catch (BadMonitorRequest | JsonException refused) {
        throw refused;
      } catch (RuntimeException | Error e) {
        scope.meter().failed();
        throw e;
      } finally {
        loader.leave(former);
        leave(entered);
      }
    }
  }
}
