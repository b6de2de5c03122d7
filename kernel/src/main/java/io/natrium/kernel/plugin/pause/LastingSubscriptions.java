package io.natrium.kernel.plugin.pause;

import io.natrium.kernel.interest.LocalClient;
import io.natrium.kernel.interest.MeteredSink;
import io.natrium.kernel.interest.SubscriptionIndex;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Subscription;
import io.natrium.spi.subject.Subjects;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The lasting subscriptions of one plugin. Those of an account belong to a client of the kernel,
 * which outlives the plugin's. Thread: any.
 */
public final class LastingSubscriptions {

  /** What one start of the plugin has of a subscription. */
  public final class Claim implements Subscription {
    private final Entry entry;

    private Claim(Entry entry) {
      this.entry = entry;
    }

    /** Ends the claim, and outside a pause the subscription in the given way. Idempotent. */
    public void end(BiConsumer<InternalClient, Subscription> how) {
      release(this, how);
    }

    @Override
    public String subject() {
      return entry.routed().subject();
    }

    @Override
    public String queue() {
      return entry.routed().queue();
    }

    @Override
    public long delivered() {
      return entry.routed().delivered();
    }
  }

  private record Owner(SubscriptionIndex account, String client) {}

  /** The stream is a part, so that no stream gets what was sent to a deleted one. */
  private record Key(Owner owner, String subject, @Nullable String queue, String stream) {

    /** Equal for the subscriptions of which the router chooses one for a message. */
    Key withoutSubject() {
      return new Key(owner, "", queue, stream);
    }
  }

  private record Entry(Key key, Carrier carrier, Slot slot, Subscription routed) {}

  private static final class Carrier {
    private final InternalClient client;
    private int subscriptions;

    Carrier(InternalClient client) {
      this.client = client;
    }
  }

  private final HeldMessages held;
  private final Map<Owner, Carrier> carriers = new HashMap<>();
  private final Set<Claim> claims = new HashSet<>();
  private final Map<Key, ArrayDeque<Entry>> vacant = new HashMap<>();

  /** Those of ended subscriptions, for as long as a message that has matched can reach them. */
  private final Map<Slot, Key> endedSlots = new WeakHashMap<>();

  LastingSubscriptions(HeldMessages held) {
    this.held = held;
  }

  /** Takes a vacant subscription over, or makes one. */
  public synchronized Claim claim(
      LocalClient client,
      String account,
      String name,
      String subject,
      @Nullable String queue,
      MeteredSink sink) {
    if (!Subjects.isValid(subject)) {
      throw new IllegalArgumentException('"' + subject + "\" is not a valid subject");
    }
    Key key = new Key(new Owner(client.index(), name), subject, queue, sink.stream());
    ArrayDeque<Entry> left = vacant.get(key);
    Entry entry = left == null ? null : left.poll();
    Slot slot = entry == null ? new Slot(held, account, queue != null) : entry.slot();
    slot.sink(sink);
    if (entry == null) {
      Carrier carrier = carriers.computeIfAbsent(key.owner(), any -> new Carrier(client.twin()));
      carrier.subscriptions++;
      entry = new Entry(key, carrier, slot, carrier.client.subscribe(subject, queue, slot));
    }
    Claim claim = new Claim(entry);
    claims.add(claim);
    return claim;
  }

  private synchronized void release(Claim claim, BiConsumer<InternalClient, Subscription> how) {
    if (!claims.remove(claim)) {
      return;
    }
    if (held.isHolding()) {
      vacant.computeIfAbsent(claim.entry.key(), any -> new ArrayDeque<>(1)).add(claim.entry);
    } else {
      remove(claim.entry, how);
      endedSlots.put(claim.entry.slot(), claim.entry.key());
    }
  }

  private void remove(Entry entry, BiConsumer<InternalClient, Subscription> how) {
    Carrier carrier = entry.carrier();
    how.accept(carrier.client, entry.routed());
    if (--carrier.subscriptions == 0) {
      carriers.remove(entry.key().owner());
      carrier.client.close();
    }
  }

  synchronized List<Slot> slots() {
    return Stream.concat(
            claims.stream().map(claim -> claim.entry.slot()), endedSlots.keySet().stream())
        .toList();
  }

  /** Gives up the subscriptions that the plugin has not made again. */
  synchronized void dropVacant() {
    Map<Key, Map<String, Slot>> ofStreams = new HashMap<>();
    for (Claim claim : claims) {
      Key key = claim.entry.key();
      if (!key.stream().isEmpty() && key.queue() == null) {
        ofStreams
            .computeIfAbsent(key.withoutSubject(), any -> new HashMap<>())
            .put(key.subject(), claim.entry.slot());
      }
    }
    BiConsumer<Slot, Key> abandon =
        (slot, key) -> slot.abandon(ofStreams.getOrDefault(key.withoutSubject(), Map.of()));
    for (ArrayDeque<Entry> entries : vacant.values()) {
      for (Entry entry : entries) {
        abandon.accept(entry.slot(), entry.key());
        remove(entry, InternalClient::drain);
      }
    }
    vacant.clear();
    endedSlots.forEach(abandon); // a sink of the former start would answer nothing
    endedSlots.clear();
  }
}
