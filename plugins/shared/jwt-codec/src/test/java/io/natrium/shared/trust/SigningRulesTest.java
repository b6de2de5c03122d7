package io.natrium.shared.trust;

import static io.natrium.shared.trust.Tokens.UNCHECKED;
import static io.natrium.shared.trust.Tokens.key;
import static io.natrium.shared.trust.Tokens.write;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.jwt.AccountClaims;
import io.natrium.shared.jwt.ActivationClaims;
import io.natrium.shared.jwt.AuthorizationResponse;
import io.natrium.shared.jwt.BadTokenException;
import io.natrium.shared.jwt.ClaimsData;
import io.natrium.shared.jwt.DeleteRequest;
import io.natrium.shared.jwt.OperatorClaims;
import io.natrium.shared.jwt.UserClaims;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An outcome in the tables is "ok", or a word of the rule that refuses. */
class SigningRulesTest {
  private static final Instant NOW = Instant.ofEpochSecond(1000);

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # strict, lists itself, signer,  names,   user,           activation,     response
          nobody,   false,        account, nothing, ok,             ok,             ok
          nobody,   false,        account, account, ok,             ok,             ok
          nobody,   true,         account, account, ok,             ok,             ok
          nobody,   false,        plain,   account, ok,             ok,             ok
          nobody,   false,        plain,   nothing, issuer_account, issuer_account, ok
          nobody,   false,        plain,   other,   issuer_account, issuer_account, issuer_account
          nobody,   false,        scoped,  account, ok,             scoped,         scoped
          nobody,   false,        scoped,  nothing, issuer_account, issuer_account, scoped
          nobody,   false,        other,   account, no signing key, no signing key, no signing key
          nobody,   false,        other,   plain,   issuer_account, issuer_account, issuer_account
          nobody,   false,        other,   nothing, issuer_account, issuer_account, no signing key
          operator, false,        account, nothing, identity,       identity,       identity
          operator, true,         account, account, identity,       identity,       identity
          operator, false,        plain,   account, ok,             ok,             ok
          account,  false,        account, nothing, identity,       identity,       identity
          account,  true,         account, account, identity,       identity,       identity
          account,  false,        plain,   account, ok,             ok,             ok
          account,  false,        scoped,  account, ok,             scoped,         scoped
          """)
  void keysOfAnAccount(
      String strict,
      boolean listsItself,
      String signer,
      String names,
      String user,
      String activation,
      String response)
      throws BadTokenException {
    SigningRules rules =
        rules(operator("operator", strict.equals("operator"), "operator-key", "", "system"));
    String keys =
        ",'strict_signing_key_usage':%s,'signing_keys':['%s','%s',{'kind':'user_scope','key':'%s'}]"
            .formatted(
                strict.equals("account"),
                key(listsItself ? "account" : "spare"),
                key("plain"),
                key("scoped"));
    AccountClaims account =
        AccountClaims.read(write("account", "operator-key", "account", "", keys), UNCHECKED);
    String nats =
        ",'kind':'stream'"
            + (names.equals("nothing") ? "" : ",'issuer_account':'" + key(names) + "'");
    expect(
        user,
        () ->
            rules.checkUser(
                account, UserClaims.read(write("user", signer, "x", "", nats), UNCHECKED)));
    expect(
        activation,
        () ->
            rules.checkActivation(
                account,
                ActivationClaims.read(write("activation", signer, "x", "", nats), UNCHECKED)));
    AuthorizationResponse answer =
        AuthorizationResponse.read(
            write("authorization_response", signer, "x", "", nats), UNCHECKED);
    expect(response, () -> rules.checkResponse(account, answer));
    expect(
        signer.equals("account") ? "ok" : "configured issuer",
        () -> rules.checkResponse(key("account"), answer));
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # strict, lists,      nbf,  exp,  signer,         stored JWT,  new claim or login
          false,  operator-key, 0,    0,    operator,       ok,          ok
          false,  operator-key, 0,    0,    operator-key,   ok,          ok
          false,  operator-key, 0,    0,    operator-other, not trusted, not trusted
          false,  operator-key, 0,    0,    account,        not trusted, not trusted
          true,   operator-key, 0,    0,    operator-key,   ok,          ok
          true,   operator-key, 0,    0,    operator,       strict,      strict
          true,   operator,     0,    0,    operator,       strict,      strict
          false,  operator-key, 1000, 1001, operator-key,   ok,          ok
          false,  operator-key, 0,    1000, operator-key,   ok,          expired
          false,  operator-key, 1001, 0,    operator,       ok,          not yet valid
          """)
  void keysOfAnOperator(
      boolean strict, String lists, int nbf, int exp, String signer, String stored, String fresh)
      throws BadTokenException {
    SigningRules rules = rules(operator("operator", strict, lists, dates(nbf, exp), "system"));
    ClaimsData account =
        AccountClaims.read(write("account", signer, "account", "", ""), UNCHECKED).claims();
    expect(stored, () -> rules.checkTrusted(account));
    expect(
        fresh,
        () -> {
          rules.checkTrusted(account);
          rules.checkOperatorIsCurrent(account, NOW);
        });
    expect(
        fresh,
        () -> rules.checkDeletion(deletion(signer, signer, "", "account"), key("system"), NOW));
    UserClaims first = UserClaims.read(write("user", "system", "x", "", ""), UNCHECKED);
    expect(
        strict ? "identity" : "ok",
        () -> rules.checkUser(AccountClaims.unlimited(key("system")), first));
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # subject,    nbf,  exp, deletes, outcome
          operator,     0,    0,   account, ok
          operator,     0,    999, account, ok
          operator,     1001, 0,   account, not yet valid
          operator-key, 0,    0,   account, not self signed
          operator,     0,    0,   system,  system account
          """)
  void deletions(String subject, int nbf, int exp, String deletes, String outcome)
      throws BadTokenException {
    SigningRules rules = rules(operator("operator", false, "operator-key", "", "system"));
    expect(
        outcome,
        () ->
            rules.checkDeletion(
                deletion("operator", subject, dates(nbf, exp), deletes), key("system"), NOW));
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # signer,     exp,  system account, outcome
          operator,     2000, system,         ok
          operator,     900,  system,         ok
          operator,     999,  system,         expired
          operator-key, 2000, system,         self-signed
          operator,     2000, other,          system_account
          """)
  void renewalsOfAnOperatorThatEndedAt900(String signer, int exp, String system, String outcome)
      throws BadTokenException {
    OperatorClaims from = operator("operator", false, "operator-key", dates(0, 900), "system");
    expect(
        outcome,
        () ->
            SigningRules.checkRenewal(
                from, operator(signer, false, "operator-key", dates(0, exp), system), NOW));
  }

  @ParameterizedTest
  @CsvSource({
    "Ed25519-NKEY, ok",
    "ed25519, allowed_algorithms",
    "ML-DSA-65, post-quantum keys (ML-DSA-65)"
  })
  void algorithms(String algorithm, String outcome) {
    SigningRules rules =
        new SigningRules(List.of(), List.of(key("operator")), "ed25519-nkey"::equals);
    String account =
        Tokens.withAlgorithm(algorithm, write("account", "operator", "account", "", ""));
    expect(outcome, () -> rules.checkTrusted(AccountClaims.read(account, UNCHECKED).claims()));
    String user = Tokens.withAlgorithm(algorithm, write("user", "account", "x", "", ""));
    expect(
        outcome,
        () ->
            rules.checkUser(
                AccountClaims.unlimited(key("account")), UserClaims.read(user, UNCHECKED)));
  }

  private static String dates(int nbf, int exp) {
    return ",'nbf':" + nbf + ",'exp':" + exp;
  }

  private static OperatorClaims operator(
      String signer, boolean strict, String lists, String dates, String system)
      throws BadTokenException {
    String nats =
        ",'strict_signing_key_usage':%s,'signing_keys':['%s'],'system_account':'%s'"
            .formatted(strict, key(lists), key(system));
    return OperatorClaims.read(write("operator", signer, "operator", dates, nats), UNCHECKED);
  }

  private static DeleteRequest deletion(String signer, String subject, String dates, String account)
      throws BadTokenException {
    return DeleteRequest.read(
        write("generic", signer, subject, dates, ",'accounts':['" + key(account) + "']"),
        UNCHECKED);
  }

  private static SigningRules rules(OperatorClaims operator) {
    return new SigningRules(List.of(operator), List.of(), any -> true);
  }

  private static void expect(String outcome, Executable check) {
    if (outcome.equals("ok")) {
      assertDoesNotThrow(check);
    } else {
      String rule = String.valueOf(assertThrows(BadTokenException.class, check).getMessage());
      assertTrue(rule.contains(outcome), rule);
    }
  }
}
