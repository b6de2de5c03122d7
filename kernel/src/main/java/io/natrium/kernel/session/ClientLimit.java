package io.natrium.kernel.session;

import io.natrium.spi.auth.Grant;
import io.natrium.spi.intercept.PublishLimiter;
import io.natrium.spi.session.Message;

/** Whether a limiter applies to a client as it has authenticated. Immutable. */
record ClientLimit(
    PublishLimiter limiter, Grant grant, PublishLimiter.Client client, boolean applies) {

  static ClientLimit of(PublishLimiter limiter, Session session) {
    Authorization who = session.authorization();
    var client =
        new PublishLimiter.Client(
            session.id(), session.account().name(), who.user(), session.channel().peer().host());
    return new ClientLimit(limiter, who.grant(), client, limiter.limits(client));
  }

  boolean isOf(PublishLimiter current, Session session) {
    return limiter == current && grant == session.authorization().grant();
  }

  PublishLimiter.Verdict admit(Message message) {
    return limiter.admit(client, message);
  }
}
