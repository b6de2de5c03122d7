package io.natrium.auth.jwt;

import io.natrium.shared.jwt.BadTokenException;
import io.natrium.shared.trust.ClaimOrder.Source;
import io.natrium.shared.trust.ClaimOrder.Verdict;
import java.io.IOException;
import java.util.Map;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Offers the JWTs of {@code resolver_preload} to the store. Thread: any, one at a time. */
final class Preload {

  private static final Logger LOG = LoggerFactory.getLogger(Preload.class);

  private final Supplier<Map<String, String>> configured;
  private final ClaimStore store;
  private Map<String, String> offered;

  Preload(Supplier<Map<String, String>> configured, ClaimStore store) {
    this.configured = configured;
    this.store = store;
    this.offered = configured.get();
  }

  /** Offers all of them. Those that were edited since the last time count as a push. */
  synchronized void offerAll() throws IOException {
    Map<String, String> tokens = configured.get();
    for (Map.Entry<String, String> entry : tokens.entrySet()) {
      boolean edited = !entry.getValue().equals(offered.get(entry.getKey()));
      offer(entry.getKey(), entry.getValue(), edited ? Source.CHANGE : Source.REPEAT);
    }
    offered = tokens;
  }

  /** Offers the JWT of one account, if there is one. */
  void offer(String account) throws IOException {
    String token = configured.get().get(account);
    if (token != null) {
      offer(account, token, Source.REPEAT);
    }
  }

  private void offer(String account, String token, Source source) throws IOException {
    try {
      ClaimStore.Outcome outcome = store.offerConfigured(account, token, source);
      ClaimedAccounts.report(account, outcome.applied());
      if (outcome.verdict() == Verdict.OLDER && source == Source.REPEAT) {
        LOG.info("Keeping newer claims for account {}; preload in config is stale", account);
      } else if (!outcome.verdict().isAccepted()) {
        LOG.warn("Skipping preloaded account [{}]: {}", account, outcome.verdict().reason());
      }
    } catch (BadTokenException refused) {
      // The audit warns of it, also for resolvers that preload on demand.
      LOG.debug(
          "Skipping a preloaded account: {}", BadTokenException.inOneLine(refused.getMessage()));
    }
  }
}
