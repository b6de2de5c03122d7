package io.natrium.kernel.link;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.account.Accounts;
import io.natrium.spi.Registration;
import io.natrium.spi.link.LinkRole;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.transport.IoLoop;
import io.natrium.spi.wire.Quoted;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The accounts that one link has named. Those that the server has not loaded are bounded, and are
 * forgotten once the link has no interest in them. Owned by the link's loop.
 */
@NullMarked
final class LinkedAccounts {

  private static final Logger LOG = LoggerFactory.getLogger(LinkedAccounts.class);
  private static final int REVIEW_SECONDS = 5;

  /** Bytes of an entry beside the three copies of its name. */
  private static final int ENTRY_BYTES = 600;

  private final LinkSession link;
  private final ServerLinks links;
  private final Accounts accounts;
  private final IoLoop loop;
  private final long maxBytes;
  private final Map<String, LinkedAccount> byName = new HashMap<>();
  private final Set<LinkedAccount> unloaded = new HashSet<>();

  /** Those of the unloaded ones that this link holds in {@link RelayedAccounts}. */
  private final Set<LinkedAccount> held = new HashSet<>();

  private long unloadedBytes;
  private long refusals;
  private @Nullable Registration timer;
  private boolean ended;

  LinkedAccounts(LinkSession link, ServerLinks links, Accounts accounts, IoLoop loop) {
    this.link = link;
    this.links = links;
    this.accounts = accounts;
    this.loop = loop;
    maxBytes = maxBytes(accounts.memory());
  }

  /** The heap for the accounts that one link may name, or for all that are relayed unloaded. */
  static long maxBytes(MemoryBudget memory) {
    return memory.total() / 8;
  }

  Collection<LinkedAccount> all() {
    return byName.values();
  }

  /** Adds the one account of a leaf node connection. */
  void bind(LinkedAccount linked) {
    byName.put(linked.name(), linked);
  }

  boolean hasEnded() {
    return ended;
  }

  LinkedAccount get(String name) {
    LinkedAccount known = byName.get(name);
    return known != null ? known : add(name);
  }

  private LinkedAccount add(String name) {
    if (unloadedBytes > maxBytes) {
      review();
      if (unloadedBytes > maxBytes / 4 * 3) { // or each further name would cost a review
        throw new IllegalStateException(
            "interest in "
                + unloaded.size()
                + " accounts that are not loaded here is too much for this server's memory");
      }
    }
    LinkedAccount linked = new LinkedAccount(link, name, null);
    byName.put(name, linked);
    if (!ended && !link.heads().appliesReadLimits()) {
      links.lacksReadLimits(link);
    }
    changed(name);
    return linked;
  }

  /** Follows an account that was loaded or removed. */
  void changed(String name) {
    LinkedAccount linked = byName.get(name);
    if (linked == null || ended || link.leaf() != null) {
      return;
    }
    Optional<Account> loaded = accounts.byName(name);
    if (loaded.isPresent()) {
      linked.follow(loaded.get());
      release(linked);
    } else if (unloaded.add(linked)) {
      unloadedBytes += weight(linked);
      reviewLater();
      if (linked.hasInterest()) {
        relayInterest(linked);
      }
    }
  }

  /**
   * Lets gateways learn the interest of a route in an account that is not loaded. That of a gateway
   * matters only to the traces of messages that are relayed anyway.
   */
  void relayInterest(LinkedAccount linked) {
    boolean matters =
        link.role() == LinkRole.ROUTE
            ? links.hasGateways()
            : links.relayed().find(linked.name()) != null;
    if (matters && hold(linked)) {
      links.lookUp(linked.name(), PeerLookups.Need.EXPECTED);
    }
  }

  /**
   * Lets the messages of a gateway reach the routes in an account that is not loaded.
   *
   * @param returned true for a reply that names its server, whose interest may not be known yet
   */
  void relayMessages(LinkedAccount linked, boolean returned) {
    Account relayed = links.relayed().find(linked.name());
    if (relayed != null) {
      linked.follow(relayed);
    } else if (accounts.byName(linked.name()).isPresent()) {
      changed(linked.name()); // the notice is still on its way to this loop
    } else if (returned && link.role() == LinkRole.GATEWAY) {
      hold(linked);
    }
  }

  private boolean hold(LinkedAccount linked) {
    if (held.contains(linked)) {
      return true;
    }
    if (!unloaded.contains(linked)) {
      return false;
    }
    Account account = links.relayed().hold(linked.name(), held.size());
    if (account == null) {
      if (Long.bitCount(++refusals) == 1) {
        LOG.error(
            "{} - Messages of other clusters do not reach account {} at this peer: it uses more than {} accounts that are not loaded here. Give this server more memory",
            link.label(),
            Quoted.of(linked.name()),
            held.size());
      }
      return false;
    }
    held.add(linked);
    linked.follow(account);
    return true;
  }

  private void release(LinkedAccount linked) {
    if (unloaded.remove(linked)) {
      unloadedBytes -= weight(linked);
    }
    if (held.remove(linked)) {
      links.relayed().release(linked.name());
    }
  }

  private static long weight(LinkedAccount linked) {
    return ENTRY_BYTES + 3L * linked.name().length();
  }

  /** Forgets the unloaded accounts without interest, and relays the others where it can. */
  void review() {
    for (LinkedAccount linked : List.copyOf(unloaded)) {
      if (!linked.hasInterest()) {
        byName.remove(linked.name());
        linked.unfollow();
        release(linked);
      }
    }
    unloaded.forEach(this::relayInterest);
  }

  private void reviewLater() {
    if (timer == null && !unloaded.isEmpty()) {
      timer =
          loop.schedule(
              () -> {
                timer = null;
                review();
                reviewLater();
              },
              REVIEW_SECONDS,
              TimeUnit.SECONDS);
    }
  }

  /** Ends all interest of the link. */
  void end() {
    ended = true;
    if (timer != null) {
      timer.close();
    }
    byName.values().forEach(LinkedAccount::end);
    byName.clear();
    List.copyOf(unloaded).forEach(this::release);
  }
}
