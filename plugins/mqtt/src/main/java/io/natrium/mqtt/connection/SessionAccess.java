package io.natrium.mqtt.connection;

import io.natrium.mqtt.account.MqttAccount;
import io.natrium.mqtt.account.MqttAccounts;
import io.natrium.mqtt.session.SessionOwner;
import io.natrium.mqtt.session.SessionRecord;
import io.natrium.mqtt.session.StoredSession;
import io.natrium.mqtt.session.TopicSubscription;
import io.natrium.spi.session.PeerRights;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.NullMarked;

/**
 * Decides whether a login may resume or discard the stored session of its client identifier. Only
 * the configuration shows that a user is gone, so other owners count as existing. Thread: any.
 *
 * @param isClean whether the client has asked for a clean start
 */
@NullMarked
record SessionAccess(
    MqttAccounts accounts,
    MqttAccount account,
    PeerRights rights,
    String clientId,
    boolean isClean) {

  private static final CompletionStage<Void> ALLOWED = CompletableFuture.completedStage(null);
  private static final String FOREIGN = "the client identifier belongs to another user";

  /** The user of the login. */
  SessionOwner owner() {
    String name =
        rights.tokenName().isEmpty() ? "" : rights.tokenIssuer() + ' ' + rights.tokenName();
    return new SessionOwner(rights.user(), name, isConfigured(rights.user()), !rights.hasUser());
  }

  private boolean isConfigured(String user) {
    return accounts.isConfigured(rights.account(), user);
  }

  boolean isOwn(StoredSession session) {
    return session.owner().user().equals(rights.user());
  }

  /** Fails with a {@link SecurityException} unless the login may have the session. */
  CompletionStage<Void> check(SessionRecord record, Optional<StoredSession> found) {
    if (found.isEmpty() || hasEnded(found.get())) {
      return ALLOWED;
    }
    StoredSession session = found.get();
    if (!session.clientId().equals(clientId)
        || (accounts.options().strictOwner() && !isOwn(session))) {
      return refuse(FOREIGN);
    }
    if (isOwn(session) || session.owner().yieldsTo(owner(), this::isConfigured)) {
      return ALLOWED;
    }
    if (!isClean) {
      return refuse(FOREIGN + "; a clean session replaces that session if no messages wait for it");
    }
    return session.owner().hasNameOf(owner())
        ? ALLOWED
        : hasMessages(record, session)
            .thenCompose(
                waiting ->
                    waiting
                        ? refuse(
                            FOREIGN + ", for whom messages wait; delete the session to reassign it")
                        : ALLOWED);
  }

  /** A session that has ended with its server belongs to nobody. */
  private boolean hasEnded(StoredSession session) {
    return session.expiry() == 0 && !account.identifiers().isOtherRunning(session.server());
  }

  /** The messages of a group end with its last member, so they count too. */
  private CompletionStage<Boolean> hasMessages(SessionRecord record, StoredSession session) {
    CompletionStage<Boolean> any = record.hasMessages(session);
    for (TopicSubscription each : session.subscriptions()) {
      if (each.isShared()) {
        any =
            any.thenCompose(
                found ->
                    found
                        ? CompletableFuture.completedStage(true)
                        : account.groups().hasUnattendedMessages(each));
      }
    }
    return any;
  }

  private static CompletionStage<Void> refuse(String reason) {
    return CompletableFuture.failedStage(new SecurityException(reason));
  }
}
