package io.natrium.kernel.plugin.pause;

import io.natrium.kernel.interest.MeteredSink;
import io.natrium.spi.Registration;
import io.natrium.spi.account.Accounts;
import io.natrium.spi.session.MessageSink;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Function;

/**
 * An offer that outlasts its plugin. Accounts that come during a pause get a slot too. Thread: any.
 */
final class LastingOffer {
  private final HeldMessages held;

  /** Weak, because only the router learns that an account is gone. */
  private final Set<Slot> slots = Collections.newSetFromMap(new WeakHashMap<>());

  private Function<String, Optional<MeteredSink>> sinks = account -> Optional.empty();
  private volatile Registration made = () -> {};

  LastingOffer(HeldMessages held) {
    this.held = held;
  }

  void open(Accounts accounts, Accounts.Offer offer) {
    made = accounts.offer(offer, this::slot);
  }

  private synchronized Optional<MessageSink> slot(String account) {
    Optional<MeteredSink> sink = sinks.apply(account);
    if (sink.isEmpty() && !held.isHolding()) {
      return Optional.empty();
    }
    Slot slot = new Slot(held, account, false);
    slot.sink(sink.orElse(null));
    slots.add(slot);
    return Optional.of(slot);
  }

  synchronized void claim(Function<String, Optional<MeteredSink>> ofPlugin) {
    sinks = ofPlugin;
    Map<String, Optional<MeteredSink>> byAccount = new HashMap<>();
    slots()
        .forEach(slot -> slot.sink(byAccount.computeIfAbsent(slot.account(), sinks).orElse(null)));
  }

  void vacate() {
    claim(account -> Optional.empty());
  }

  synchronized List<Slot> slots() {
    return List.copyOf(slots);
  }

  void close() {
    made.close();
  }
}
