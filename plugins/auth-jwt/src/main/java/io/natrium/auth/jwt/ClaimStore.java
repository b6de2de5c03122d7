package io.natrium.auth.jwt;

import io.natrium.shared.jwt.BadTokenException;
import io.natrium.shared.jwt.DeleteRequest;
import io.natrium.shared.trust.Claim;
import io.natrium.shared.trust.ClaimOrder;
import io.natrium.shared.trust.ClaimOrder.Source;
import io.natrium.shared.trust.ClaimOrder.Verdict;
import io.natrium.shared.trust.SigningRules;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the winning claim about each account. Every claim enters through {@link #offer}, whether it
 * was pushed, preloaded, looked up or synchronized. Thread: any that may read and write files; the
 * lock makes claims come into force in the order in which they were stored.
 */
final class ClaimStore {

  private static final Logger LOG = LoggerFactory.getLogger(ClaimStore.class);

  /**
   * A peer's answer may have left before a push reached that peer. For this long it cannot take the
   * push back by winning a tie.
   */
  static final Duration PUSH_IN_FLIGHT = Duration.ofSeconds(2);

  /** A tool that issues a JWT and pushes it at once takes at most so many seconds. */
  private static final long PROMPT_PUSH_SECONDS = 5;

  private static final long CLOCK_SKEW_SECONDS = 60;

  /**
   * What became of an offer.
   *
   * @param applied completes when the account follows; false if nobody uses it here
   */
  record Outcome(Verdict verdict, CompletionStage<Boolean> applied) {}

  private final ClaimStorage storage;
  private final Supplier<SigningRules> rules;
  private final ClaimedAccounts accounts;
  private final Clock clock;
  private final Map<String, Instant> changedAt = new HashMap<>();

  ClaimStore(
      ClaimStorage storage, Supplier<SigningRules> rules, ClaimedAccounts accounts, Clock clock) {
    this.storage = storage;
    this.rules = rules;
    this.accounts = accounts;
    this.clock = clock;
  }

  /** Checks the signer of a claim from outside the configuration. */
  void checkSigner(Claim claim) throws BadTokenException {
    if (claim instanceof Claim.Deleted deleted) {
      checkSigner(deleted.request());
      return;
    }
    try {
      rules.get().checkTrusted(claim.data());
    } catch (BadTokenException refused) {
      throw new BadTokenException("account " + refused.getMessage());
    }
    rules.get().checkOperatorIsCurrent(claim.data(), clock.instant());
  }

  void checkSigner(DeleteRequest request) throws BadTokenException {
    rules.get().checkDeletion(request, accounts.system(), clock.instant());
  }

  /**
   * Stores a claim and puts it into force, if it wins.
   *
   * @throws BadTokenException if its signer may not sign it
   */
  Outcome offer(Claim claim, Source source) throws BadTokenException, IOException {
    checkSigner(claim);
    return enter(claim, source);
  }

  /** As {@link #offer}, for a JWT that the server may have had before its operator expired. */
  Outcome offerConfigured(String account, String token, Source source)
      throws BadTokenException, IOException {
    Claim claim = Claim.Issued.read(account, token);
    rules.get().checkTrusted(claim.data());
    return enter(claim, source);
  }

  private synchronized Outcome enter(Claim claim, Source source) throws IOException {
    String account = claim.account();
    Instant now = clock.instant();
    Source counted = counted(claim, source, now);
    Optional<Claim> held = held(account);
    Verdict verdict =
        held.map(one -> ClaimOrder.judge(one, claim, counted, rules.get())).orElse(Verdict.WINS);
    // A known JWT may be in force and missing from a cache.
    if (verdict != Verdict.WINS && !(verdict == Verdict.KNOWN && claim instanceof Claim.Issued)) {
      return new Outcome(verdict, CompletableFuture.completedStage(false));
    }
    CompletionStage<Boolean> applied = keep(claim);
    if (source == Source.CHANGE) {
      changedAt.put(account, now);
    }
    held.ifPresent(former -> warnOfLostRevocations(former, claim));
    long ahead = claim.data().issuedAt() - now.getEpochSecond();
    if (ahead > CLOCK_SKEW_SECONDS) {
      LOG.warn(
          "The latest change of account {} is dated {} s in the future, and wins over all changes"
              + " until then. Check the clocks of this server and of the issuer",
          account,
          ahead);
    }
    return new Outcome(verdict, applied);
  }

  private Source counted(Claim claim, Source source, Instant now) {
    if (source == Source.CHANGE
        && claim.data().issuedAt() < now.getEpochSecond() - PROMPT_PUSH_SECONDS) {
      return Source.LATE_CHANGE;
    }
    Instant changed = changedAt.getOrDefault(claim.account(), Instant.MIN);
    return source == Source.PEER && changed.plus(PUSH_IN_FLIGHT).isAfter(now)
        ? Source.REPEAT
        : source;
  }

  private CompletionStage<Boolean> keep(Claim claim) throws IOException {
    if (claim instanceof Claim.Issued) {
      storage.save(claim.account(), claim.token());
      return accounts.update(claim.account(), claim.token()).thenApply(Optional::isPresent);
    }
    storage.delete(claim.account(), claim.token());
    return accounts.remove(claim.account()).thenApply(done -> true);
  }

  private static void warnOfLostRevocations(Claim former, Claim next) {
    if (former.data().issuedAt() == next.data().issuedAt()
        && ClaimOrder.dropsRevocation(former, next)) {
      LOG.warn(
          "Account {} has two JWTs of the same second, and the one now in force lacks a"
              + " revocation of the other. Issue the right one again and push it",
          next.account());
    }
  }

  /** Follows files that somebody else has written, unless a later claim is known. */
  void reconcile(Iterable<String> changed) throws IOException {
    for (String account : changed) {
      reconcile(account);
    }
  }

  private synchronized void reconcile(String account) throws IOException {
    Optional<Claim> held = held(account);
    if (held.isEmpty() || held.get() instanceof Claim.DeletedWithoutProof) {
      return;
    }
    Optional<String> text = storage.load(account);
    Optional<Claim> inFile = text.flatMap(token -> issued(account, token));
    if (text.isPresent() && inFile.filter(claim -> rules.get().trusts(claim.data())).isEmpty()) {
      return; // nothing proves that the file is superseded, so it stays; the audit names it
    }
    if (inFile.isPresent() && !inFile.get().token().equals(held.get().token())) {
      LOG.warn(
          "The JWT of account {} in the resolver's directory is refused: {}",
          account,
          ClaimOrder.judge(held.get(), inFile.get(), Source.CHANGE, rules.get()).reason());
    }
    ClaimedAccounts.report(account, keep(held.get()));
  }

  /** The winning claim. The JWT in force counts too, since a cache or a plugin reload forgets. */
  synchronized Optional<Claim> held(String account) throws IOException {
    Optional<Claim> stored = stored(account);
    Optional<Claim> inForce =
        accounts
            .token(account)
            .filter(token -> stored.isEmpty() || !stored.get().token().equals(token))
            .flatMap(token -> issued(account, token));
    if (stored.isEmpty() || inForce.isEmpty()) {
      return stored.or(() -> inForce);
    }
    return ClaimOrder.judge(inForce.get(), stored.get(), Source.CHANGE, rules.get()).isAccepted()
        ? stored
        : inForce;
  }

  /**
   * The JWT to put into force. A damaged one is returned too, so that a login says what it lacks.
   */
  synchronized Optional<String> token(String account) throws IOException {
    Optional<Claim> held = held(account);
    return held.isEmpty()
        ? storage.load(account)
        : held.filter(Claim.Issued.class::isInstance).map(Claim::token);
  }

  /** The stored JWT, for tools and other servers. They check it themselves. */
  synchronized Optional<String> shared(String account) throws IOException {
    return storage.deletion(account).isEmpty() ? storage.load(account) : token(account);
  }

  /** The winning stored claim. There are two after a crash, or from other releases. */
  private Optional<Claim> stored(String account) throws IOException {
    Optional<Claim> issued = storage.load(account).flatMap(token -> issued(account, token));
    Optional<Claim> deletion = storage.deletion(account).flatMap(token -> deletion(account, token));
    if (issued.isEmpty() || deletion.isEmpty()) {
      return issued.or(() -> deletion);
    }
    return ClaimOrder.hides(deletion.get(), issued.get()) ? deletion : issued;
  }

  private static Optional<Claim> issued(String account, String token) {
    try {
      return Optional.of(Claim.Issued.read(account, token));
    } catch (BadTokenException damaged) {
      return ignored(account, damaged);
    }
  }

  private static Optional<Claim> deletion(String account, String token) {
    try {
      return Optional.of(Claim.readDeletion(account, token));
    } catch (BadTokenException damaged) {
      return ignored(account, damaged);
    }
  }

  /** {@link ClaimAudit} warns of these once. */
  private static Optional<Claim> ignored(String account, BadTokenException damaged) {
    LOG.debug(
        "A stored claim about {} does not count: {}",
        account,
        BadTokenException.inOneLine(damaged.getMessage()));
    return Optional.empty();
  }
}
