package io.natrium.kernel.link;

import io.natrium.kernel.permission.SenderRules;
import io.natrium.kernel.session.SessionEnvironment;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/**
 * Tells the other servers whether this one removes false senders. It says so only between two
 * moments at which that is true, and the announcement is in order with each link's messages.
 * Thread: any.
 */
@NullMarked
final class SenderAnnouncements {

  private final SessionEnvironment environment;
  private final Set<LinkSession> links = new HashSet<>();
  private boolean isAnnounced;

  SenderAnnouncements(SessionEnvironment environment) {
    this.environment = environment;
  }

  synchronized void add(LinkSession link) {
    if (links.add(link) && isAnnounced) {
      link.heads().announceSenders(true);
    }
  }

  synchronized void remove(LinkSession link) {
    links.remove(link);
  }

  /** Puts rules into force. */
  synchronized void apply(SenderRules rules) {
    if (!rules.isOn()) {
      announce(false);
    }
    environment.accounts().hooks().senders(rules);
    if (rules.isOn() && !isAnnounced) {
      // A loop may still be routing a message that it took unchecked.
      List<CompletableFuture<?>> reads = new ArrayList<>();
      reads.add(environment.connections().lookAgain());
      links.forEach(link -> reads.add(link.afterRead()));
      CompletableFuture.allOf(reads.toArray(CompletableFuture<?>[]::new))
          .whenComplete((ended, failure) -> confirm(rules));
    }
  }

  private synchronized void confirm(SenderRules rules) {
    if (environment.accounts().hooks().senders() == rules) {
      announce(true);
    }
  }

  private void announce(boolean verified) {
    if (isAnnounced != verified) {
      isAnnounced = verified;
      links.forEach(link -> link.heads().announceSenders(verified));
    }
  }
}
