package io.natrium.auth.jwt;

import io.natrium.shared.jwt.AccountClaims;
import io.natrium.shared.jwt.BadTokenException;
import io.natrium.shared.jwt.Ed25519Check;
import io.natrium.shared.jwt.ExportClaim;
import io.natrium.shared.jwt.UserClaims;
import io.natrium.shared.trust.Claim;
import io.natrium.shared.trust.ClaimOrder;
import io.natrium.shared.trust.ClaimOrder.Source;
import io.natrium.shared.trust.ClaimOrder.Verdict;
import io.natrium.shared.trust.SigningRules;
import io.natrium.spi.nkey.PublicNkey;
import io.natrium.spi.wire.Quoted;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Names the configured and stored JWTs that the rules refuse, before a user finds out. It changes
 * no file, since another server may be running on them. Thread: any that may read files.
 *
 * @param findings told of each, in one line
 */
record ClaimAudit(OperatorOptions options, SigningRules rules, Consumer<String> findings) {

  static String named(AccountClaims account) {
    return account.claims().subject() + " (" + Quoted.of(account.claims().name()) + ')';
  }

  void run(Instant now) {
    // There may be very many accounts, so only those with activation tokens are kept.
    Map<String, AccountClaims> related = new TreeMap<>();
    Optional<UserClaims> sentinel = sentinel();
    for (String name : accounts()) {
      winner(name)
          .ifPresent(
              account -> {
                checkOwnKey(account);
                sentinel
                    .filter(user -> user.account().equals(name))
                    .ifPresent(user -> checkSentinel(account, user));
                if (account.exports().stream().anyMatch(ExportClaim::tokenRequired)
                    || account.imports().stream().anyMatch(one -> !one.token().isEmpty())) {
                  related.put(name, account);
                }
              });
    }
    ImportRights rights = new ImportRights(related::get, rules, findings);
    related.values().forEach(account -> rights.allowed(account, now));
  }

  private Optional<ClaimFiles> files() {
    return options.resolver() instanceof ResolverOptions.Directory kept
        ? Optional.of(new ClaimFiles(kept.directory()))
        : Optional.empty();
  }

  private Set<String> accounts() {
    Set<String> names = new TreeSet<>(options.preload().keySet());
    try {
      if (files().isPresent()) {
        names.addAll(files().get().accounts());
        names.addAll(files().get().deletedAccounts());
      }
    } catch (IOException unreadable) {
      report("The resolver's directory cannot be read: " + unreadable);
    }
    return names;
  }

  /** The claims that a start would put into force. */
  private Optional<AccountClaims> winner(String account) {
    Optional<Claim> held =
        files()
            .filter(any -> PublicNkey.isValid(account, PublicNkey.Kind.ACCOUNT))
            .flatMap(files -> stored(files, account));
    Optional<Claim> preloaded =
        Optional.ofNullable(options.preload().get(account))
            .flatMap(token -> trusted(account, token, "resolver_preload"));
    if (preloaded.isPresent()) {
      Verdict verdict =
          held.map(one -> ClaimOrder.judge(one, preloaded.get(), Source.REPEAT, rules))
              .orElse(Verdict.WINS);
      if (verdict == Verdict.DELETED) {
        refused(account, "resolver_preload", verdict.reason());
      }
      held = verdict.isAccepted() ? preloaded : held;
    }
    return held.filter(Claim.Issued.class::isInstance)
        .map(claim -> ((Claim.Issued) claim).claims());
  }

  private Optional<Claim> stored(ClaimFiles files, String account) {
    String place = "the resolver's directory";
    try {
      Optional<Claim> issued =
          ClaimFiles.read(files.jwt(account)).flatMap(token -> trusted(account, token, place));
      Optional<String> request = files.readDeletion(account);
      if (request.isEmpty()) {
        return issued;
      }
      Claim deletion = Claim.readDeletion(account, request.get());
      if (issued.isPresent()) {
        if (!ClaimOrder.hides(deletion, issued.get())) {
          return issued;
        }
        refused(account, place, Verdict.DELETED.reason());
      }
      return Optional.of(deletion);
    } catch (BadTokenException damaged) {
      report(
          "The deletion of account "
              + account
              + " in "
              + place
              + " does not count: "
              + damaged.getMessage());
    } catch (IOException unreadable) {
      refused(account, place, unreadable.toString());
    }
    return Optional.empty();
  }

  private Optional<Claim> trusted(String account, String token, String place) {
    String name = account;
    try {
      Claim.Issued claim = Claim.Issued.read(account, token);
      name = named(claim.claims());
      rules.checkTrusted(claim.data());
      return Optional.of(claim);
    } catch (BadTokenException bad) {
      refused(name, place, bad.getMessage());
      return Optional.empty();
    }
  }

  /** The JWTs of its users are not here, but nobody lists that key without signing with it. */
  private void checkOwnKey(AccountClaims account) {
    if (rules.isStrict(account) && account.signingKeys().containsKey(account.claims().subject())) {
      report(
          "Account "
              + named(account)
              + " lists its identity key as a signing key. With strict_signing_key_usage,"
              + " users, activations and callout responses signed by that key are refused");
    }
  }

  private Optional<UserClaims> sentinel() {
    try {
      return options.sentinel().isEmpty()
          ? Optional.empty()
          : Optional.of(UserClaims.read(options.sentinel(), Ed25519Check::isGood));
    } catch (BadTokenException bad) {
      report("The default_sentinel is refused: " + bad.getMessage());
      return Optional.empty();
    }
  }

  private void checkSentinel(AccountClaims account, UserClaims user) {
    try {
      rules.checkUser(account, user);
    } catch (BadTokenException bad) {
      report(
          "The default_sentinel of account " + named(account) + " is refused: " + bad.getMessage());
    }
  }

  private void refused(String account, String place, String rule) {
    report("The JWT of account " + account + " in " + place + " is refused: " + rule);
  }

  private void report(String finding) {
    findings.accept(BadTokenException.inOneLine(finding));
  }
}
