package io.natrium.auth.jwt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.jwt.AccountClaims;
import io.natrium.shared.jwt.BadTokenException;
import io.natrium.shared.jwt.DeleteRequest;
import io.natrium.shared.jwt.Ed25519Check;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the tokens of accounts in a directory, which tools fill and look into by requests. Thread:
 * any; files are read and written on the plugin's threads.
 */
final class DirectoryResolver implements AccountResolver {

  private static final Logger LOG = LoggerFactory.getLogger(DirectoryResolver.class);
  private static final String PACK = "$SYS.REQ.CLAIMS.PACK";
  private static final int ACCOUNT_TOKEN = 3;
  private static final byte[] NOTHING = {};

  private final Supplier<OperatorOptions> options;
  private final boolean full;
  private final boolean allowDelete;
  private final TokenDirectory directory;
  private final Executor workers;
  private final OtherResolvers others;
  private final ClaimedAccounts accounts;
  private final ClaimsRequests requests;

  /** Until the next push these are not taken from servers that still have them. */
  private final Set<String> deleted = ConcurrentHashMap.newKeySet();

  DirectoryResolver(
      Supplier<OperatorOptions> options,
      ResolverOptions.Directory written,
      TokenDirectory directory,
      Executor workers,
      ClaimedAccounts accounts,
      ClaimsRequests requests,
      OtherResolvers others) {
    this.options = options;
    this.full = written.full();
    this.allowDelete = written.allowDelete();
    this.directory = directory;
    this.workers = workers;
    this.others = others;
    this.accounts = accounts;
    this.requests = requests;
  }

  @Override
  public CompletionStage<Optional<String>> fetch(String account) {
    return CompletableFuture.supplyAsync(() -> load(account), workers)
        .thenCompose(
            found ->
                found.isPresent() || deleted.contains(account) || (full && !others.mayExist())
                    ? CompletableFuture.completedStage(found)
                    : ask(account));
  }

  @Override
  public AccountResolver local() {
    return account -> CompletableFuture.supplyAsync(() -> load(account), workers);
  }

  /** Asks servers that keep all tokens for one, and keeps it too. */
  private CompletionStage<Optional<String>> ask(String account) {
    return others
        .fetch(account)
        .thenApplyAsync(found -> found.filter(token -> keep(account, token)), workers);
  }

  private boolean keep(String account, String token) {
    try {
      accounts.read(account, token);
      if (isNewer(account, token)) {
        directory.save(account, token);
      }
      return true;
    } catch (BadTokenException | IOException refused) {
      LOG.warn(
          "The token of account {} from another server is not taken: {}",
          account,
          refused.getMessage());
      return false;
    }
  }

  /** Keeps the tokens of the configuration file, unless newer ones are there. */
  void preload() throws IOException {
    for (Map.Entry<String, String> written : options.get().preload().entrySet()) {
      String account = written.getKey();
      if (isNewer(account, written.getValue())) {
        directory.save(account, written.getValue());
        ClaimedAccounts.report(account, accounts.update(account, written.getValue()));
      }
    }
  }

  private boolean isNewer(String account, String token) throws IOException {
    Optional<String> kept = directory.load(account);
    return kept.isEmpty() || (!kept.get().equals(token) && issuedAt(kept.get()) < issuedAt(token));
  }

  /** When a token was issued, in seconds since 1970; -1 if it is none. */
  private static long issuedAt(String token) {
    try {
      return AccountClaims.read(token, Ed25519Check::isGood).claims().issuedAt();
    } catch (BadTokenException bad) {
      return -1;
    }
  }

  /** Puts into force what others changed in the directory or in the configuration file. */
  void reload() {
    try {
      for (String account : directory.read()) {
        Optional<String> token = load(account);
        if (token.isPresent()) {
          ClaimedAccounts.report(account, accounts.update(account, token.get()));
        }
      }
      preload();
    } catch (IOException unreadable) {
      LOG.error("The directory of account tokens cannot be read", unreadable);
    }
  }

  private Optional<String> load(String account) {
    try {
      return directory.load(account);
    } catch (IOException unreadable) {
      LOG.error("The token of account {} cannot be read", account, unreadable);
      return Optional.empty();
    }
  }

  /** Answers requests, and puts what they change into force. */
  void serve(String systemAccount) {
    requests.serveUpdates(this::update, true);
    requests.listen("$SYS.REQ.CLAIMS.LIST", (message, text) -> list(message));
    requests.listen(
        "$SYS.REQ.CLAIMS.DELETE", (message, text) -> delete(systemAccount, message, text));
    if (full) {
      requests.listen("$SYS.REQ.ACCOUNT.*.CLAIMS.LOOKUP", (message, text) -> lookUp(message));
      requests.listen(PACK, (message, text) -> pack(message));
      requests.listen(requests.inbox(), (message, text) -> text.lines().forEach(one -> merge(one)));
    }
  }

  private String update(AccountClaims claims, String token) throws BadTokenException {
    String account = claims.claims().subject();
    String issuer = claims.claims().issuer();
    if (options.get().operators().stream()
        .anyMatch(one -> one.strict() && one.claims().subject().equals(issuer))) {
      throw new BadTokenException("operator requires issuer to be a signing key");
    }
    if (!options.get().trustedKeys().contains(issuer)) {
      throw new BadTokenException("issuer " + issuer + " is no trusted operator");
    }
    deleted.remove(account);
    // A cached token that nobody has used since the start must not outlive its successor.
    if (!full && accounts.get(account) == null && load(account).isEmpty()) {
      return "jwt update cache skipped";
    }
    try {
      directory.save(account, token);
    } catch (IOException unwritten) {
      throw new BadTokenException(unwritten.getMessage());
    }
    // Whoever pushes an account may log in with it next.
    try {
      accounts.update(account, token).toCompletableFuture().join();
    } catch (RuntimeException refused) {
      LOG.error(
          "Update for account \"{}\" resulted in error {}",
          account,
          BadTokenException.reason(refused));
    }
    return full ? "jwt updated" : "jwt updated cache";
  }

  private void lookUp(Message message) {
    String account = message.subject().split("\\.")[ACCOUNT_TOKEN];
    requests.answer(message, load(account).map(token -> token.getBytes(UTF_8)).orElse(NOTHING));
  }

  private void list(Message message) {
    requests.answer(message, out -> out.name("data").values(directory.accounts()));
  }

  /** Asks the other servers for what was pushed while they were not connected to this one. */
  void compare() {
    requests.ask(PACK, requests.inbox(), directory.sum());
  }

  /** Takes the token of another server, behind its account and a bar, if it is newer. */
  private void merge(String packed) {
    String[] parts = packed.split("\\|", 2);
    try {
      if (parts.length == 2 && !deleted.contains(parts[0]) && isNewer(parts[0], parts[1])) {
        String outcome = update(accounts.read(parts[0], parts[1]), parts[1]);
        LOG.debug("{} - {}", outcome, parts[0]);
      }
    } catch (BadTokenException | IOException refused) {
      LOG.error("Merging resulted in error: {}", refused.getMessage());
    }
  }

  /** Sends every token to a server that does not have the same. */
  private void pack(Message message) {
    others.hear(message);
    if (!requests.inbox().equals(message.reply())
        && !Arrays.equals(message.payload(), directory.sum())) {
      for (String account : directory.accounts()) {
        load(account)
            .ifPresent(token -> requests.answer(message, (account + '|' + token).getBytes(UTF_8)));
      }
    }
    requests.answer(message, NOTHING);
  }

  private void delete(String systemAccount, Message message, String token) {
    String who = "";
    try {
      DeleteRequest request = DeleteRequest.read(token, Ed25519Check::isGood);
      who = request.claims().subject();
      check(request, systemAccount);
      int passed = 0;
      List<String> failed = new ArrayList<>();
      for (String account : request.accounts()) {
        try {
          deleted.add(account);
          directory.delete(account);
          accounts.remove(account).toCompletableFuture().join();
          passed++;
        } catch (IOException kept) {
          failed.add(kept.getMessage());
        }
      }
      String done = "deleted " + passed + " accounts";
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

  private void check(DeleteRequest request, String systemAccount) throws BadTokenException {
    String issuer = request.claims().issuer();
    if (!allowDelete) {
      throw new BadTokenException("delete must be enabled in server config");
    }
    if (!request.claims().subject().equals(issuer)) {
      throw new BadTokenException("not self signed");
    }
    if (!options.get().trustedKeys().contains(issuer)) {
      throw new BadTokenException("not trusted");
    }
    if (request.accounts().contains(systemAccount)) {
      throw new BadTokenException("not allowed to delete system account");
    }
  }
}
