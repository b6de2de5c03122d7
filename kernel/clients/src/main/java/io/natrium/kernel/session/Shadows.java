package io.natrium.kernel.session;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.account.StreamImport;
import io.natrium.kernel.interest.SubscriptionBudget;
import io.natrium.kernel.interest.SubscriptionEntry;
import io.natrium.spi.memory.MemoryBudget;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The subscriptions of one client in the accounts of imported streams. Owned by its loop. */
public final class Shadows {

  private final Map<SubscriptionEntry, List<SubscriptionEntry>> byEntry = new IdentityHashMap<>();

  private final SubscriptionBudget.Share heap;

  /** Makes the shadows of a client inside the server, for which there is always room. */
  Shadows() {
    this(new SubscriptionBudget(MemoryBudget.of(0)).share());
  }

  /** Makes the shadows of a connection, which count in its share of the heap. */
  public Shadows(SubscriptionBudget.Share heap) {
    this.heap = heap;
  }

  /** Adds the shadows of a subscription. */
  public void follow(SubscriptionEntry entry, Account account) {
    List<SubscriptionEntry> shadows = null;
    for (StreamImport one : account.streamImports()) {
      byte[] subject = entry.subjectBytes();
      if (one.concerns(subject)) {
        if (shadows == null) {
          shadows = new ArrayList<>(1);
        }
        SubscriptionEntry shadow = entry.shadow(one.subjectFor(subject), one.mapperFor(subject));
        one.from().index().add(shadow);
        shadows.add(shadow);
        heap.add(shadow);
      }
    }
    if (shadows != null) {
      byEntry.put(entry, shadows);
    }
  }

  /** Tells the index that a subscription has a limit now, which its shadows share. */
  void limited(SubscriptionEntry entry) {
    byEntry.getOrDefault(entry, List.of()).forEach(SubscriptionEntry::touch);
  }

  /** Ends the shadows of a subscription. */
  public void leave(SubscriptionEntry entry) {
    leave(entry, SubscriptionEntry::end);
  }

  /** Removes the shadows of a subscription, each after it was ended or disowned. */
  void leave(SubscriptionEntry entry, Consumer<SubscriptionEntry> end) {
    List<SubscriptionEntry> shadows = byEntry.remove(entry);
    if (shadows != null) {
      for (SubscriptionEntry shadow : shadows) {
        end.accept(shadow);
        shadow.leave();
        heap.remove(shadow);
      }
    }
  }

  /** Removes all shadows from their indexes. */
  public void withdraw() {
    byEntry.values().forEach(shadows -> shadows.forEach(SubscriptionEntry::leave));
    byEntry.values().forEach(shadows -> shadows.forEach(heap::remove));
    byEntry.clear();
  }

  /** The subscription of which an entry is the shadow, or the entry itself. */
  SubscriptionEntry primary(SubscriptionEntry entry) {
    for (Map.Entry<SubscriptionEntry, List<SubscriptionEntry>> one : byEntry.entrySet()) {
      if (one.getValue().contains(entry)) {
        return one.getKey();
      }
    }
    return entry;
  }
}
