package io.natrium.kernel.session;

import io.natrium.spi.auth.Grant;
import io.natrium.spi.intercept.PublishLimiter;
import io.natrium.spi.intercept.PublishLimiter.Client;
import io.natrium.spi.intercept.PublishLimiter.Verdict;
import io.natrium.spi.session.Message;
import java.util.ArrayList;
import java.util.List;

/** Which of all limiters apply to a client as it has authenticated. Immutable. */
record ClientLimit(
    List<PublishLimiter> all, Grant grant, Client client, List<PublishLimiter> applying) {

  static ClientLimit of(List<PublishLimiter> all, Session session) {
    Authorization who = session.authorization();
    var client =
        new Client(
            session.id(), session.account().name(), who.user(), session.channel().peer().host());
    List<PublishLimiter> applying = new ArrayList<>(all);
    applying.removeIf(limiter -> !limiter.limits(client));
    return new ClientLimit(all, who.grant(), client, applying);
  }

  boolean isOf(List<PublishLimiter> current, Session session) {
    return all == current && grant == session.authorization().grant();
  }

  /** The first refusal, or else the longest delay. */
  Verdict admit(Message message) {
    Verdict strictest = Verdict.PASS;
    for (int i = 0; i < applying.size() && strictest.refusal().isEmpty(); i++) {
      Verdict verdict = applying.get(i).admit(client, message);
      if (!verdict.refusal().isEmpty() || verdict.delay().compareTo(strictest.delay()) > 0) {
        strictest = verdict;
      }
    }
    return strictest;
  }
}
