package io.natrium.auth.jwt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.auth.Permissions;
import io.natrium.spi.auth.Refusal;
import io.natrium.spi.auth.SubjectRules;
import io.natrium.spi.auth.UserLimits;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every check from the user over its account and its keys to the operator. */
class LoginTest {

  /** A login that one change breaks, and what the log says of it. */
  record Broken(String how, Consumer<Login> change, String reason) {

    @Override
    public String toString() {
      return how;
    }
  }

  private static Broken broken(String how, String reason, Consumer<Login> change) {
    return new Broken(how, change, reason);
  }

  static Stream<Broken> brokenUsers() {
    long now = Login.NOW;
    return Stream.of(
        broken("no token", "requires a user JWT", login -> login.withoutToken = true),
        broken("another kind of token", "not user claim", login -> login.userKind = "activation"),
        broken("expired", "claim is expired", login -> login.userExpires = now - 1),
        broken("not valid yet", "claim is not yet valid", login -> login.userNotBefore = now + 9),
        broken(
            "signed by another user",
            "expected prefixes",
            login -> login.userIssuer = Login.OTHER_USER),
        broken(
            "signed by an operator",
            "expected prefixes",
            login -> login.userIssuer = Login.OPERATOR),
        broken(
            "signed by an unknown account",
            "account missing",
            login -> login.userIssuer = Login.OTHER_ACCOUNT),
        broken(
            "signed by an unknown key for the account",
            "issuer is not known",
            login -> login.signedBy(Login.OTHER_ACCOUNT)),
        broken(
            "signed by a signing key without naming the account",
            "account missing",
            login -> login.userIssuer = Login.SIGNER),
        broken("for no account", "account_id", login -> login.issuerAccount = Login.USER.name()),
        broken(
            "for a key that is cut short",
            "account_id",
            login -> login.issuerAccount = Login.ACCOUNT.name().substring(0, 40)),
        broken(
            "with a line end for the log",
            "\"a?b\"",
            login -> login.userTerms += ",\"src\":[\"a\\nb\"]"),
        broken("no signature", "Signature missing", login -> login.prover = null),
        broken(
            "signature of another key",
            "Signature not verified",
            login -> login.prover = Login.OTHER_USER),
        broken(
            "signature of another challenge",
            "Signature not verified",
            login -> login.provenNonce = "x"),
        broken(
            "from another network",
            "Bad src Ip",
            login -> login.userTerms += ",\"src\":[\"192.0.2.0/24\"]"),
        broken(
            "at another time",
            "Outside connect times",
            login ->
                login.userTerms +=
                    ",\"times\":[{\"start\":\"01:00:00\",\"end\":\"02:00:00\"}],\"times_location\":\"UTC\""),
        broken(
            "in another way",
            "Connection type not allowed",
            login -> login.userTerms += ",\"allowed_connection_types\":[\"WEBSOCKET\"]"),
        broken(
            "in a way that nobody knows",
            "Connection type not allowed",
            login -> login.userTerms += ",\"allowed_connection_types\":[\"PIGEON\"]"),
        broken(
            "without the proxy",
            "proxy connection required",
            login -> login.userTerms += ",\"proxy_required\":true"),
        broken(
            "with limits beside those of its scoped key",
            "scoped users require no permissions",
            login -> login.signedBy(Login.SCOPED)),
        broken(
            "with a subject that is none",
            "User JWT no longer valid",
            login -> login.userTerms += ",\"pub\":{\"allow\":[\"a..b\"]}"));
  }

  static Stream<Broken> brokenAccounts() {
    long now = Login.NOW;
    return Stream.of(
        broken("no account", "account missing", login -> login.withoutAccount = true),
        broken(
            "signed by an unknown operator",
            "no trusted operator",
            login ->
                login.accountIssuer = TestKey.of(io.natrium.spi.nkey.PublicNkey.Kind.OPERATOR, 9)),
        broken(
            "signed by itself",
            "no trusted operator",
            login -> login.accountIssuer = Login.ACCOUNT),
        broken(
            "signed by the operator's own key where it is strict",
            "no trusted operator",
            login -> login.strict = true),
        broken("expired", "claim is expired", login -> login.accountExpires = now - 1),
        broken(
            "not valid yet", "claim is not yet valid", login -> login.accountNotBefore = now + 9),
        broken(
            "token of another account",
            "subject does not match",
            login -> login.accountSubject = Login.OTHER_ACCOUNT.name()),
        broken(
            "not pinned",
            "pinned account",
            login -> login.pinned = Set.of(Login.OTHER_ACCOUNT.name())),
        broken(
            "user revoked in the second of its token",
            "revoked",
            login ->
                login.accountMore =
                    ",\"revocations\":{\"%s\":%d}".formatted(Login.USER.name(), login.issuedAt)),
        broken(
            "user revoked in the past, after its token was issued (CVE-2020-26892)",
            "revoked",
            login ->
                login.accountMore = ",\"revocations\":{\"*\":%d}".formatted(login.issuedAt + 1)),
        broken(
            "all users revoked",
            "revoked",
            login -> login.accountMore = ",\"revocations\":{\"*\":%d}".formatted(now)),
        broken(
            "strict, and the account's own key signs users",
            "issuer is not known",
            login -> {
              login.strict = true;
              login.accountIssuer = Login.OPERATOR_SIGNER;
            }),
        broken(
            "bearer tokens forbidden",
            "does not allow bearer tokens",
            login -> {
              login.accountLimits += ",\"disallow_bearer\":true";
              login.userTerms += ",\"bearer_token\":true";
            }),
        broken(
            "more exports than allowed",
            "more exports than allowed",
            login -> {
              login.accountLimits = login.accountLimits.replace("\"exports\":-1", "\"exports\":0");
              login.accountMore = ",\"exports\":[{\"subject\":\"a\",\"type\":\"stream\"}]";
            }),
        broken(
            "wildcards in exports",
            "wildcard exports",
            login -> {
              login.accountLimits =
                  login.accountLimits.replace("\"exports\":-1,\"wildcards\":true", "\"exports\":5");
              login.accountMore = ",\"exports\":[{\"subject\":\"a.*\",\"type\":\"stream\"}]";
            }));
  }

  @ParameterizedTest
  @MethodSource({"brokenUsers", "brokenAccounts"})
  void shouldRefuse(Broken login) {
    Login tried = new Login();
    login.change.accept(tried);
    AuthDecision.Deny refusal = assertInstanceOf(AuthDecision.Deny.class, tried.decide());
    assertTrue(refusal.reason().contains(login.reason), refusal.reason());
  }

  private static Grant granted(Login login) {
    return assertInstanceOf(AuthDecision.Admit.class, login.decide()).grant();
  }

  @Test
  void shouldAdmitAUserOfTheAccountsOwnKey() {
    Login login = new Login();
    Grant grant = granted(login);
    assertEquals(Login.ACCOUNT.name(), grant.account());
    assertEquals(Login.USER.name(), grant.user());
    assertEquals(UserLimits.NONE, grant.limits());
    assertEquals(Optional.empty(), grant.expires());
    assertEquals(Set.of(Login.ACCOUNT.name()), login.kernel.applied.keySet());
  }

  @Test
  void shouldAdmitUsersOfSigningKeysOfBothSides() {
    Login login = new Login().signedBy(Login.SIGNER);
    login.strict = true;
    login.accountIssuer = Login.OPERATOR_SIGNER;
    assertEquals(Login.ACCOUNT.name(), granted(login).account());
  }

  @Test
  void shouldGrantWhatAScopedKeySays() {
    Login login = new Login().signedBy(Login.SCOPED);
    login.userTerms = "";
    assertEquals(
        Optional.of(
            new Permissions(
                Optional.of(new SubjectRules(Optional.of(List.of("to.test.>")), List.of())),
                Optional.empty(),
                Optional.empty())),
        granted(login).permissions());
  }

  @Test
  void shouldAdmitABearerWithoutSignature() {
    Login login = new Login();
    login.userTerms += ",\"bearer_token\":true";
    login.prover = null;
    Grant grant = granted(login);
    assertEquals("", grant.token().token());
  }

  @Test
  void shouldAdmitPeersWithoutTokenAsTheSentinel() {
    Login sentinel = new Login();
    sentinel.userTerms += ",\"bearer_token\":true";
    Login login = new Login();
    login.sentinel = sentinel.userToken();
    login.withoutToken = true;
    assertEquals(Login.USER.name(), granted(login).user());
    assertTrue(granted(login).isAnonymous());
    assertFalse(granted(sentinel).isAnonymous());
  }

  @Test
  void shouldGiveDefaultPermissionsToUsersWithoutTheirOwn() {
    Login login = new Login();
    login.accountMore = ",\"default_permissions\":{\"sub\":{\"deny\":[\"secret\"]}}";
    assertEquals(
        List.of("secret"),
        granted(login).permissions().orElseThrow().subscribe().orElseThrow().deny());
  }

  @Test
  void shouldEndTheConnectionWithTheToken() {
    Login login = new Login();
    login.userExpires = Login.NOW + 60;
    assertEquals(Optional.of(Instant.ofEpochSecond(Login.NOW + 60)), granted(login).expires());
  }

  @Test
  void shouldTellARevokedUserFromAWrongOne() {
    Login login = new Login();
    login.accountMore = ",\"revocations\":{\"*\":%d}".formatted(Login.NOW);
    assertEquals(
        Refusal.REVOKED, assertInstanceOf(AuthDecision.Deny.class, login.decide()).cause());
  }

  @Test
  void shouldRefuseNobodyBecauseManyComeAtOnce() {
    List<AuthDecision> verdicts = new Login().decideTogether(20_000);
    assertTrue(verdicts.stream().allMatch(AuthDecision.Admit.class::isInstance));
  }

  @ParameterizedTest
  @ValueSource(longs = {-1, 253_402_300_799L, Long.MAX_VALUE})
  void shouldTakeAnEndOutOfReachForNone(long expires) {
    Login login = new Login();
    login.userExpires = expires;
    login.accountExpires = expires;
    assertEquals(Optional.empty(), granted(login).expires());
  }
}
