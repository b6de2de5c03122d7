package io.natrium.kernel.session;

import io.natrium.kernel.account.PublishHooks;
import io.natrium.kernel.intercept.LimiterSlot;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.intercept.PublishLimiter;
import io.natrium.spi.intercept.PublishLimiter.Client;
import io.natrium.spi.intercept.PublishLimiter.Verdict;
import io.natrium.spi.session.Message;
import java.util.ArrayList;
import java.util.List;

/** Asks the limiters that apply to a client as it has authenticated. Owned by its loop. */
final class ClientLimit {

  private final Session session;
  private final PublishHooks hooks;
  private List<PublishLimiter> all = List.of();
  private List<PublishLimiter> applying = List.of();
  private Grant grant;
  private Client client;

  /** Those that have counted the message which another has put off. */
  private final List<PublishLimiter> answered = new ArrayList<>();

  private Verdict strictest = Verdict.PASS;

  ClientLimit(Session session, PublishHooks hooks) {
    this.session = session;
    this.hooks = hooks;
  }

  /** Whether any limiter wants to judge the client's messages now. */
  boolean applies() {
    List<PublishLimiter> current = hooks.limiters();
    Authorization who = session.authorization();
    if (all != current || grant != who.grant()) {
      all = current;
      grant = who.grant();
      client =
          new Client(
              session.id(), session.account().name(), who.user(), session.channel().peer().host());
      applying = current.stream().filter(this::isLimitedBy).toList();
    }
    return !applying.isEmpty();
  }

  private boolean isLimitedBy(PublishLimiter limiter) {
    return (!(limiter instanceof LimiterSlot slot)
            || slot.covers(client.account(), session.binding().isInSystem()))
        && limiter.limits(client);
  }

  /**
   * The first refusal, or else the longest delay. After an undecided verdict the next call must be
   * for the same message.
   */
  Verdict admit(Message message) {
    int count = applies() ? applying.size() : 0;
    for (int i = 0; i < count && strictest.refusal().isEmpty(); i++) {
      PublishLimiter limiter = applying.get(i);
      if (answered.contains(limiter)) {
        continue;
      }
      Verdict verdict = ask(limiter, message);
      if (verdict.undecided()) {
        return verdict;
      }
      answered.add(limiter);
      if (!verdict.refusal().isEmpty() || verdict.delay().compareTo(strictest.delay()) > 0) {
        strictest = verdict;
      }
    }
    Verdict decided = strictest;
    strictest = Verdict.PASS;
    answered.clear();
    return decided;
  }

  private Verdict ask(PublishLimiter limiter, Message message) {
    Verdict verdict = limiter.admit(client, message);
    if (verdict == LimiterSlot.UNAVAILABLE) {
      if (session.binding().isInSystem()) {
        return Verdict.PASS; // the operator needs this account to repair the plugin
      }
      hooks.unchecked().increment();
    }
    return verdict;
  }
}
