package io.natrium.kernel.plugin.context;

import io.natrium.kernel.plugin.execution.ControlThread;
import io.natrium.kernel.plugin.execution.Failures;
import io.natrium.spi.Registration;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The services that plugins offer each other. A listener hears of a service on the control thread
 * of its own plugin and always gets what is true at that moment, so changes in quick succession may
 * reach it as one.
 *
 * <p>Thread: any.
 */
public final class ServiceRegistry {

  /** Owner of the services that the kernel offers. */
  public static final String KERNEL = "the kernel";

  private final List<Offer> offers = new CopyOnWriteArrayList<>();
  private final List<Listener<?>> listeners = new CopyOnWriteArrayList<>();

  private record Offer(String owner, Class<?> service, Object implementation) {}

  /** Offers an implementation of a service. */
  public <T> Registration publish(String owner, Class<T> service, T implementation) {
    Offer offer = new Offer(owner, service, Objects.requireNonNull(service.cast(implementation)));
    offers.add(offer);
    listenersOf(service).forEach(Listener::postChange);
    return () -> {
      offers.removeIf(known -> known == offer);
      listenersOf(service).forEach(Listener::postChange);
    };
  }

  private List<Listener<?>> listenersOf(Class<?> service) {
    return listeners.stream().filter(listener -> listener.service == service).toList();
  }

  /**
   * Blocks until the listeners of a service have returned from its last change; false if the time
   * is over first.
   */
  public boolean awaitListeners(Class<?> service, Duration limit) {
    List<Listener<?>> all = listenersOf(service);
    CountDownLatch returned = new CountDownLatch(all.size());
    for (Listener<?> listener : all) {
      listener.control.post("wait for " + service.getSimpleName(), returned::countDown);
    }
    try {
      return returned.await(limit.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /**
   * Follows a service; the first call comes at once if the caller is the control thread.
   *
   * @param fault told if the target throws when a service arrives later. Had the service been there
   *     before, that would have failed the plugin's start
   */
  public <T> Registration listen(
      ControlThread control, Class<T> service, Consumer<List<T>> target, Consumer<String> fault) {
    Listener<T> listener = new Listener<>(control, service, target, fault);
    listeners.add(listener);
    if (control.isCurrent()) {
      listener.deliver();
    } else {
      listener.postChange();
    }
    return () -> {
      listener.target = null;
      listeners.remove(listener);
    };
  }

  /** Whether the kernel itself offers the service. */
  public boolean offeredByKernel(Class<?> service) {
    return offers.stream()
        .anyMatch(offer -> offer.service() == service && offer.owner().equals(KERNEL));
  }

  private <T> List<T> current(Class<T> service) {
    return offers.stream()
        .filter(offer -> offer.service() == service)
        .map(offer -> service.cast(offer.implementation()))
        .toList();
  }

  private final class Listener<T> {

    private final ControlThread control;
    private final Class<T> service;
    private final Consumer<String> fault;
    private volatile Consumer<List<T>> target;
    private List<T> last;

    Listener(
        ControlThread control, Class<T> service, Consumer<List<T>> target, Consumer<String> fault) {
      this.fault = fault;
      this.control = control;
      this.service = service;
      this.target = target;
    }

    void postChange() {
      control.post("listener for " + service.getSimpleName(), this::deliverChange);
    }

    private void deliverChange() {
      List<T> before = Objects.requireNonNullElse(last, List.of());
      try {
        deliver();
      } catch (Throwable failure) { // code of a plugin: anything may come
        if (!before.containsAll(last)) {
          fault.accept(
              "its listener for "
                  + service.getSimpleName()
                  + " threw: "
                  + Failures.describe(failure));
        }
        throw failure;
      }
    }

    /** Control thread only, which is why the last value needs no lock. */
    private void deliver() {
      Consumer<List<T>> consumer = target;
      if (consumer == null) {
        last = null;
        return;
      }
      List<T> now = current(service);
      if (!now.equals(last)) {
        last = now;
        consumer.accept(now);
      }
    }
  }
}
