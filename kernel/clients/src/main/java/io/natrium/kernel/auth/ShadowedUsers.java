package io.natrium.kernel.auth;

import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.AuthRequest;
import io.natrium.spi.wire.Quoted;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns when a plugin denies a login that the configuration's users, which come after it, would
 * have admitted. Its author has most likely meant to abstain. Thread: any.
 */
@NullMarked
final class ShadowedUsers {

  private static final Logger LOG = LoggerFactory.getLogger(ShadowedUsers.class);

  /** One check at a time, so that denied logins do not queue password hashes before others. */
  private final Semaphore checks = new Semaphore(1);

  void check(List<AuthenticatorSlot> slots, AuthRequest request, Login.Verdict verdict) {
    AuthenticatorSlot plugin = verdict.by();
    if (plugin == null
        || !plugin.is(Origin.THIRD_PARTY)
        || !(verdict.decision() instanceof AuthDecision.Deny)
        || verdict.decision() == AuthenticatorSlot.FAILED
        || Login.isUnchecked(verdict.decision())) {
      return;
    }
    for (AuthenticatorSlot users : slots) {
      if (users.is(Origin.CONFIGURED_USERS) && users.isAfter(plugin) && checks.tryAcquire()) {
        users
            .decide(request)
            .thenAccept(
                own -> {
                  checks.release();
                  if (own instanceof AuthDecision.Admit admit && !Login.isImplicit(own, users)) {
                    LOG.warn(
                        "Plugin {} denies the configured user {}; to leave a login to the"
                            + " configuration, it must abstain",
                        plugin.owner(),
                        Quoted.of(admit.grant().user()));
                  }
                });
      }
    }
  }
}
