package io.natrium.kernel.auth;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.natrium.kernel.auth.AuthenticatorSlot.Purpose;
import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.AuthDecision.Abstain;
import io.natrium.spi.auth.AuthDecision.Admit;
import io.natrium.spi.auth.AuthDecision.Deny;
import io.natrium.spi.auth.AuthRequest;
import io.natrium.spi.auth.Credentials;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.auth.Refusal;
import io.natrium.spi.transport.PeerInfo;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One login on its way through the authenticators. This is the only place that decides who gets in:
 *
 * <ol>
 *   <li>The first authenticator that does not abstain gives the verdict.
 *   <li>A client for which nobody vouches gets in only while no plugin's authenticator is required
 *       or waits to be loaded.
 *   <li>Each authenticator may then review the verdict, except that Natrium's own never overturn a
 *       third party's denial, and none overturns that of a plugin that is out of service.
 *   <li>Where the listener needs a secret, that secret must be what has got the client in.
 * </ol>
 *
 * <p>Thread: any, one step at a time. Its stages never fail.
 *
 * @param slots the coordinator's sorted list, which may change between two steps
 * @param unloaded the plugins whose authenticators lie in a plugins directory and do not run
 * @param isNew false for a connected client that is checked again
 */
@NullMarked
record Login(
    List<AuthenticatorSlot> slots,
    List<String> unloaded,
    AuthRequest request,
    boolean isNew,
    BooleanSupplier timedOut) {

  private static final AuthDecision OPEN = new Admit(new Grant(Grant.GLOBAL_ACCOUNT, ""));
  private static final AuthDecision UNDECIDED = new Deny("no authenticator decided");
  private static final AuthDecision UNVERIFIED =
      new Deny("it needs a certificate or a secret, and no authenticator has verified one");

  /**
   * A decision and its author.
   *
   * @param by null if all have abstained
   */
  record Verdict(AuthDecision decision, @Nullable AuthenticatorSlot by) {

    private boolean isFinalFor(AuthenticatorSlot reviewer) {
      return by != null
          && !(decision instanceof Admit)
          && (decision == AuthenticatorSlot.ABANDONED
              || (by.isVacant() && isUnchecked(decision))
              || (by.is(Origin.THIRD_PARTY) && !reviewer.is(Origin.THIRD_PARTY)));
    }

    /** A reviewer that only rewords a denial does not become its author. */
    private Verdict reviewed(AuthDecision next, AuthenticatorSlot reviewer) {
      boolean isReworded = decision instanceof Deny && next instanceof Deny && !isUnchecked(next);
      return new Verdict(next, next == decision || isReworded ? by : reviewer);
    }
  }

  static boolean isUnchecked(AuthDecision decision) {
    return decision instanceof Deny deny && deny.cause() == Refusal.UNAVAILABLE;
  }

  /** Admits or denies the client. */
  CompletionStage<Verdict> verdict() {
    return request.peer().attributes().containsKey(PeerInfo.NEEDS_SECRET)
        ? askAll().thenCompose(this::requireSecret)
        : askAll();
  }

  private CompletionStage<Verdict> askAll() {
    return ask(null).thenCompose(verdict -> review(null, verdict)).thenApply(this::requireVoucher);
  }

  private Verdict requireVoucher(Verdict verdict) {
    boolean isUnvouched =
        verdict.by == null
            ? verdict.decision instanceof Admit
            : isImplicit(verdict.decision, verdict.by);
    if (!isNew || !isUnvouched || unloaded.isEmpty()) {
      return verdict;
    }
    String reason = "the authenticator of plugin " + unloaded.get(0) + " is not loaded";
    return new Verdict(new Deny(reason, Refusal.UNAVAILABLE), null);
  }

  private CompletionStage<Verdict> ask(@Nullable AuthenticatorSlot last) {
    AuthenticatorSlot slot = next(last);
    if (slot == null) {
      return completedFuture(
          new Verdict(isOpen(null) ? OPEN : new Deny(request.credentials().described()), null));
    }
    return slot.decide(request, timedOut)
        .thenCompose(
            decision ->
                decision instanceof Abstain || (isImplicit(decision, slot) && !isOpen(slot))
                    ? ask(slot)
                    : completedFuture(new Verdict(decision, slot)));
  }

  /**
   * Whether the configuration admits a client as none of its users. By nats-server's rules it does
   * so if it has only system users, or no users and a trusted proxy.
   */
  static boolean isImplicit(AuthDecision decision, AuthenticatorSlot by) {
    return by.is(Origin.CONFIGURED_USERS)
        && decision instanceof Admit admit
        && admit.grant().user().isEmpty();
  }

  /** Whether neither the listener nor an authenticator, but for one, requires credentials. */
  private boolean isOpen(@Nullable AuthenticatorSlot except) {
    for (AuthenticatorSlot slot : slots) {
      if (slot != except && counts(slot) && slot.required()) {
        return false;
      }
    }
    return AuthCoordinator.overrides(request.peer()).isEmpty();
  }

  private CompletionStage<Verdict> review(@Nullable AuthenticatorSlot last, Verdict verdict) {
    AuthenticatorSlot slot = next(last);
    if (slot == null) {
      return completedFuture(
          verdict.decision instanceof Abstain ? new Verdict(UNDECIDED, verdict.by) : verdict);
    }
    return verdict.isFinalFor(slot)
        ? review(slot, verdict)
        : slot.review(request, verdict.decision, timedOut)
            .thenCompose(next -> review(slot, verdict.reviewed(next, slot)));
  }

  /**
   * An authenticator does not tell what it has looked at, so the question is put again without the
   * secret. Only the configuration's users get the name too: a directory behind another plugin
   * would count a failed login against that user.
   */
  private CompletionStage<Verdict> requireSecret(Verdict verdict) {
    if (!(verdict.decision instanceof Admit admit)) {
      return completedFuture(verdict);
    }
    Credentials shown = request.credentials();
    if (shown.password().isEmpty()
        && shown.token().isEmpty()
        && shown.jwt().isEmpty()
        && shown.signature().isEmpty()) {
      return completedFuture(new Verdict(UNVERIFIED, null));
    }
    AuthenticatorSlot by = verdict.by;
    CompletionStage<Verdict> withoutSecret =
        by != null && by.is(Origin.CONFIGURED_USERS)
            ? by.decide(showing(shown.user(), shown.nkey()), timedOut)
                .thenApply(own -> new Verdict(own, by))
            : new Login(slots, unloaded, showing("", ""), isNew, timedOut).askAll();
    // Admitting a client under the name that it has given with a password is a claim to have
    // checked
    // that password. An authenticator that never answers strangers does not refute it.
    boolean isByPassword = !shown.password().isEmpty() && admit.grant().user().equals(shown.user());
    CompletableFuture<Verdict> checked =
        withoutSecret
            .thenApply(
                other -> {
                  if (other.decision instanceof Admit guest
                      && isAlike(admit.grant(), guest.grant(), other.by == by)) {
                    return new Verdict(UNVERIFIED, null);
                  }
                  return isUnchecked(other.decision) && !isByPassword ? other : verdict;
                })
            .toCompletableFuture();
    return isByPassword
        ? checked.completeOnTimeout(
            verdict, request.patience().toMillis() / 2, TimeUnit.MILLISECONDS)
        : checked;
  }

  /** An auth callout that gives its guests no name has them go by the one that they claim. */
  private static boolean isAlike(Grant grant, Grant guest, boolean hasSameAuthor) {
    return grant.account().equals(guest.account())
        && (grant.user().equals(guest.user())
            || (hasSameAuthor
                && guest.user().isEmpty()
                && grant.permissions().equals(guest.permissions())));
  }

  private AuthRequest showing(String user, String nkey) {
    return new AuthRequest(
        request.protocol(),
        request.peer(),
        request.tls(),
        new Credentials(user, "", "", "", nkey, "", request.credentials().proxySignature()),
        request.nonce(),
        request.byCertificate(),
        request.client(),
        request.patience());
  }

  /** The slot to ask after another one, null for the first; null if all were asked. */
  private @Nullable AuthenticatorSlot next(@Nullable AuthenticatorSlot last) {
    for (AuthenticatorSlot slot : slots) {
      if (counts(slot) && (last == null || slot.isAfter(last))) {
        return slot;
      }
    }
    return null;
  }

  private boolean counts(AuthenticatorSlot slot) {
    return isNew || !slot.is(Purpose.DEMANDED);
  }
}
