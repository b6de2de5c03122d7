package io.natrium.kernel.plugin.pause;

import io.natrium.kernel.interest.MeteredSink;
import io.natrium.spi.Registration;
import io.natrium.spi.account.Accounts;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.session.Pause;
import io.natrium.spi.session.Sessions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The pause of one plugin, across its starts and builds. Thread: any. */
public final class PluginPause implements Pause {
  private static final Logger LOG = LoggerFactory.getLogger(PluginPause.class);
  private static final long MAX_CALL_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long POLL_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

  /** How far the plugin's latest start is. One that fails never returns. */
  private enum Start {
    RUNNING,
    RUNNING_AND_KEEPS_PAUSE,
    RETURNED
  }

  private final String plugin;
  private final Duration maxTime;
  private final ScheduledExecutorService timer;
  private final HeldMessages held;
  private final LastingSubscriptions subscriptions;
  private final Set<LastingOffer> offers = ConcurrentHashMap.newKeySet();

  /** Its lock also guards {@link #kept}, and the step from holding to replaying. */
  private final Map<Accounts.Offer, LastingOffer> vacantOffers = new HashMap<>();

  private final List<Registration> kept = new ArrayList<>();
  private volatile CompletableFuture<Void> over = CompletableFuture.completedFuture(null);
  private Future<?> expiry = CompletableFuture.completedFuture(null);
  private long began;
  private Start start = Start.RUNNING;

  PluginPause(
      String plugin,
      Sessions sessions,
      HeapMeter heap,
      Duration maxTime,
      ScheduledExecutorService timer) {
    this.plugin = plugin;
    this.maxTime = maxTime;
    this.timer = timer;
    held = new HeldMessages(plugin, heap, sessions);
    subscriptions = new LastingSubscriptions(held);
  }

  public LastingSubscriptions subscriptions() {
    return subscriptions;
  }

  /** Takes a vacant offer over, or makes one. */
  public Registration offer(
      Accounts accounts, Accounts.Offer offer, Function<String, Optional<MeteredSink>> sinks) {
    LastingOffer left;
    synchronized (vacantOffers) {
      left = vacantOffers.remove(offer);
    }
    LastingOffer own = left == null ? new LastingOffer(held) : left;
    own.claim(sinks);
    if (left == null) {
      own.open(accounts, offer);
    }
    offers.add(own);
    return () -> {
      offers.remove(own);
      synchronized (vacantOffers) {
        if (held.isHolding() && vacantOffers.putIfAbsent(offer, own) == null) {
          own.vacate();
          return;
        }
      }
      own.close();
    };
  }

  /** A registration that, if it is closed during a pause, stays until the end of the pause. */
  public Registration keep(Registration registration) {
    return () -> {
      synchronized (vacantOffers) {
        if (held.isHolding()) {
          kept.add(registration);
          return;
        }
      }
      registration.close();
    };
  }

  @Override
  public synchronized void begin() {
    if (start == Start.RUNNING) {
      start = Start.RUNNING_AND_KEEPS_PAUSE;
    }
    if (held.isOn()) {
      return;
    }
    expiry = timer.schedule(this::expire, maxTime.toNanos(), TimeUnit.NANOSECONDS);
    began = System.nanoTime();
    over = new CompletableFuture<>();
    held.hold();
    List<Slot> slots = new ArrayList<>(subscriptions.slots());
    offers.forEach(offer -> slots.addAll(offer.slots()));
    for (Slot slot : slots) {
      while (slot.hasCallers() && System.nanoTime() - began < MAX_CALL_NANOS) {
        LockSupport.parkNanos(POLL_NANOS);
      }
    }
  }

  public synchronized void beforeStart() {
    start = Start.RUNNING;
  }

  /** Ends the pause after a successful start, unless that has asked to keep it. */
  public synchronized void afterStart() {
    if (start == Start.RETURNED) {
      throw new IllegalStateException("No start of plugin " + plugin + " is running");
    }
    boolean isKept = start == Start.RUNNING_AND_KEEPS_PAUSE;
    start = Start.RETURNED;
    if (!isKept) {
      release();
    }
  }

  private synchronized void expire() {
    if (held.isOn()) {
      LOG.warn(
          "Plugin {} is not back after {} s; messages no longer wait for it",
          plugin,
          maxTime.toSeconds());
      release();
    }
  }

  @Override
  public synchronized void end() {
    if (start == Start.RETURNED) {
      release();
    } else {
      start = Start.RUNNING; // a start that may still fail must not get the messages
    }
  }

  /** Ends the pause, however far the plugin is. Blocks. */
  synchronized void release() {
    if (!held.isOn()) {
      return;
    }
    expiry.cancel(false);
    List<Registration> unwanted = new ArrayList<>();
    synchronized (vacantOffers) {
      held.beginReplay();
      vacantOffers.values().forEach(offer -> unwanted.add(offer::close));
      vacantOffers.clear();
      unwanted.addAll(kept);
      kept.clear();
    }
    unwanted.forEach(Registration::close);
    subscriptions.dropVacant();
    long dropped = held.replay();
    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
    if (dropped > 0) {
      LOG.warn("Plugin {} has missed {} messages in a pause of {} ms", plugin, dropped, millis);
    } else {
      LOG.info("Plugin {} has paused for {} ms", plugin, millis);
    }
    over.complete(null);
  }

  @Override
  public boolean isOn() {
    return held.isOn();
  }

  @Override
  public CompletionStage<Void> whenOver() {
    return over.minimalCompletionStage();
  }
}
