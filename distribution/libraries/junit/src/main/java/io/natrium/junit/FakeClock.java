package io.natrium.junit;

import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.PluginExecutors;
import io.natrium.spi.plugin.ServerPlugin;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Time that a test moves by hand. A plugin that it {@linkplain #drives drives} reads it from {@link
 * PluginExecutors#clock} and {@link PluginExecutors#nanoTime}, and the timers of its pools follow
 * it. The server and other plugins keep the real time. Thread: any; one thread advances it.
 */
public final class FakeClock implements InstantSource {

  private final Instant start;
  private final FakeTimers timers = new FakeTimers();

  /** Makes a clock that stands at a time. */
  public FakeClock(Instant start) {
    this.start = Objects.requireNonNull(start, "start");
  }

  @Override
  public Instant instant() {
    return start.plusNanos(timers.now());
  }

  /**
   * Moves the time. Returns when the timers that became due have run, in order, each at its own
   * time and on its pool.
   *
   * @throws IllegalArgumentException if the duration is negative
   */
  public void advance(Duration duration) {
    if (duration.isNegative()) {
      throw new IllegalArgumentException("the clock does not go back: " + duration);
    }
    timers.advance(duration.toNanos());
  }

  /** The same plugin on this clock, for {@link ServerUnderTest#plugin}. */
  public ServerPlugin drives(ServerPlugin plugin) {
    return replacing(
        ServerPlugin.class,
        plugin,
        Map.of(
            "start",
            arguments -> {
              plugin.start(context((PluginContext) arguments[0]));
              return null;
            }));
  }

  private PluginContext context(PluginContext real) {
    PluginExecutors executors =
        replacing(
            PluginExecutors.class,
            real.executors(),
            Map.of(
                "clock", arguments -> this,
                "nanoTime", arguments -> timers.now(),
                "pool",
                    arguments ->
                        pool(real.executors().pool((String) arguments[0], (int) arguments[1]))));
    return replacing(PluginContext.class, real, Map.of("executors", arguments -> executors));
  }

  private ScheduledExecutorService pool(ScheduledExecutorService real) {
    // A task takes no time on this clock, so a fixed rate and a fixed delay are the same.
    Replacement schedule =
        arguments -> {
          TimeUnit unit = (TimeUnit) arguments[arguments.length - 1];
          Callable<?> task =
              arguments[0] instanceof Runnable body
                  ? Executors.callable(body)
                  : (Callable<?>) arguments[0];
          long period = arguments[2] instanceof Long every ? unit.toNanos(every) : 0;
          return timers.schedule(real, task, unit.toNanos((long) arguments[1]), period);
        };
    return replacing(
        ScheduledExecutorService.class,
        real,
        Map.of(
            "schedule",
            schedule,
            "scheduleAtFixedRate",
            schedule,
            "scheduleWithFixedDelay",
            schedule));
  }

  private interface Replacement {
    Object call(Object[] arguments) throws Exception;
  }

  /** A proxy passes on the methods that later versions of an interface add. */
  private static <T> T replacing(Class<T> type, T real, Map<String, Replacement> methods) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          Replacement replacement = methods.get(method.getName());
          try {
            return replacement == null
                ? method.invoke(real, arguments)
                : replacement.call(arguments);
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        };
    return type.cast(
        Proxy.newProxyInstance(FakeClock.class.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
