package io.natrium.auth.jwt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.jwt.BadTokenException;
import io.natrium.shared.jwt.DeleteRequest;
import io.natrium.shared.jwt.Ed25519Check;
import io.natrium.shared.trust.Claim;
import io.natrium.shared.trust.ClaimOrder.Source;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the requests by which tools fill a resolver's directory and look into it. Thread: that of
 * the requests.
 */
record DirectoryRequests(
    ResolverOptions.Directory options,
    TokenDirectory directory,
    ClaimStore store,
    ClaimsRequests requests,
    Clock clock) {

  private static final Logger LOG = LoggerFactory.getLogger(DirectoryRequests.class);
  private static final int ACCOUNT_TOKEN = 3;

  void serve(Synchronization synchronization, ClaimedAccounts accounts) {
    requests.serveUpdates(claim -> update(claim, accounts), true);
    requests.listen(
        "$SYS.REQ.CLAIMS.LIST",
        (message, text) ->
            requests.answer(message, out -> out.name("data").values(directory.accounts())));
    requests.listen("$SYS.REQ.CLAIMS.DELETE", this::delete);
    if (options.full()) {
      requests.listen(
          "$SYS.REQ.ACCOUNT.*.CLAIMS.LOOKUP",
          (message, text) -> {
            if (requests.isOwn(message)) {
              lookUp(message);
            } else {
              synchronization.whenCaughtUp(() -> lookUp(message));
            }
          });
    }
  }

  private String update(Claim.Issued claim, ClaimedAccounts accounts)
      throws BadTokenException, IOException {
    String account = claim.account();
    store.checkSigner(claim);
    // A cached token that nobody has used since the start must not outlive its successor.
    if (!options.full() && !accounts.isNeeded(account) && !directory.knows(account)) {
      return "jwt update cache skipped";
    }
    change(claim);
    return options.full() ? "jwt updated" : "jwt updated cache";
  }

  /** Returns when the claim is in force, since whoever sent it may log in next. */
  private void change(Claim claim) throws BadTokenException, IOException {
    ClaimStore.Outcome outcome = store.offer(claim, Source.CHANGE);
    if (!outcome.verdict().isAccepted()) {
      throw new BadTokenException(outcome.verdict().reason());
    }
    try {
      outcome.applied().toCompletableFuture().join();
    } catch (CompletionException refused) {
      LOG.error(
          "Update for account \"{}\" resulted in error {}",
          claim.account(),
          BadTokenException.reason(refused));
    }
  }

  private void lookUp(Message message) {
    String account = message.subject().split("\\.", -1)[ACCOUNT_TOKEN];
    String token = "";
    try {
      token = store.shared(account).orElse("");
    } catch (IOException unreadable) {
      LOG.error("The token of account {} cannot be read", account, unreadable);
    }
    requests.answer(message, token.getBytes(UTF_8));
  }

  private void delete(Message message, String token) {
    String who = "";
    try {
      DeleteRequest request = DeleteRequest.read(token, Ed25519Check::isGood);
      who = request.claims().subject();
      check(request);
      List<String> failed = new ArrayList<>();
      for (String account : request.accounts()) {
        try {
          change(new Claim.Deleted(account, token, request));
        } catch (BadTokenException | IOException kept) {
          failed.add(kept.getMessage() + " (" + account + ')');
        }
      }
      String done = "deleted " + (request.accounts().size() - failed.size()) + " accounts";
      requests.answer(
          message,
          "",
          failed.isEmpty() ? done : done + ", failed for " + failed.size(),
          String.join("\n", failed));
    } catch (BadTokenException refused) {
      requests.answer(
          message, "", "delete accounts request by " + who + " failed", refused.getMessage());
    }
  }

  private void check(DeleteRequest request) throws BadTokenException {
    if (!options.allowDelete()) {
      throw new BadTokenException("delete must be enabled in server config");
    }
    store.checkSigner(request);
    if (request.claims().hasEnded(clock.instant())) {
      throw new BadTokenException("delete claim is expired");
    }
  }
}
