package io.natrium.kernel.monitor;

import io.natrium.spi.Registration;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.HealthCheck;
import io.natrium.spi.monitor.MonitorEndpoint;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.monitor.Monitoring;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The monitoring documents by name, for system subjects and HTTP alike. A document of a plugin
 * replaces one of the kernel. Thread: any; lookups never wait.
 */
public final class MonitorRegistry implements Monitoring {

  private static final Logger LOG = LoggerFactory.getLogger(MonitorRegistry.class);

  /** Begins the names of fields that belong to {@code STATSZ}. */
  static final String STATISTICS = "statsz.";

  /** Begins the names of the queues in {@code IPQUEUESZ}. */
  public static final String QUEUES = "ipqueuesz.";

  private static final Pattern NAME = Pattern.compile("[A-Z][A-Z0-9_]*");

  private final Map<String, MonitorEndpoint> endpoints = new ConcurrentSkipListMap<>();
  private final Map<String, MonitorEndpoint> own = new ConcurrentSkipListMap<>();
  private final Map<String, Consumer<JsonOut>> described = new ConcurrentSkipListMap<>();
  private final Map<String, BiConsumer<String, JsonOut>> describedAccounts =
      new ConcurrentSkipListMap<>();
  private final Map<String, HealthCheck> checks = new ConcurrentSkipListMap<>();
  private final Map<String, Instant> troubled = new ConcurrentHashMap<>();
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

  /** Adds a document of the kernel, which one of a plugin with the same name replaces. */
  public void provide(String name, BiConsumer<MonitorRequest, JsonOut> content) {
    own.put(name, new Own(name, content));
    changed.accept(name);
  }

  /** Sets the callback for the names of documents that exist, come or go. */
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

  /**
   * The descriptions of plugins as JSON by field; one that fails is left out.
   *
   * @param document {@link #STATISTICS}, {@link #QUEUES}, or empty for {@code VARZ}
   */
  Map<String, String> descriptions(String document) {
    Map<String, String> all = new TreeMap<>();
    described.forEach(
        (field, value) -> {
          if (field.substring(0, field.indexOf('.') + 1).equals(document)) {
            put(all, field.substring(document.length()), value);
          }
        });
    return all;
  }

  /** The same of an account. */
  Map<String, String> descriptionsOf(String account) {
    Map<String, String> all = new TreeMap<>();
    describedAccounts.forEach((field, value) -> put(all, field, out -> value.accept(account, out)));
    return all;
  }

  private static void put(Map<String, String> all, String field, Consumer<JsonOut> value) {
    try {
      JsonOut out = new JsonOut();
      value.accept(out);
      if (!out.toString().isEmpty()) {
        all.put(field, out.text());
      }
    } catch (RuntimeException | Error fault) {
      LOG.error("The field {} could not be written", field, fault);
    }
  }

  @Override
  public Registration health(String part, HealthCheck check) {
    return add(checks, part, check, "health of");
  }

  /** Since when a part has a problem, as far as anybody has asked. */
  Instant troubledSince(String part) {
    return troubled.computeIfAbsent(part, first -> Instant.now());
  }

  /** The problems of parts by name; a check that fails is a problem. */
  Map<String, HealthCheck.Problem> problems(MonitorRequest request) {
    Map<String, HealthCheck.Problem> problems = new TreeMap<>();
    checks.forEach(
        (part, check) -> {
          try {
            check.problem(request).ifPresent(problem -> problems.put(part, problem));
          } catch (RuntimeException | Error fault) {
            LOG.error("The health of {} could not be checked", part, fault);
            problems.put(part, new HealthCheck.Problem("the check failed: " + fault));
          }
        });
    if (isAboutAll(request)) {
      troubled.keySet().retainAll(problems.keySet());
      problems.keySet().forEach(this::troubledSince);
    }
    return problems;
  }

  private static boolean isAboutAll(MonitorRequest request) {
    return request.options().entrySet().stream()
        .filter(
            option -> !option.getKey().equals("details") && !option.getKey().equals("consumers"))
        .allMatch(option -> option.getValue().equals(false) || option.getValue().equals(""));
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
