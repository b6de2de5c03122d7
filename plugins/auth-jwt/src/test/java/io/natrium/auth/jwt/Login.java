package io.natrium.auth.jwt;

import io.natrium.shared.jwt.BadTokenException;
import io.natrium.shared.jwt.Ed25519Check;
import io.natrium.shared.jwt.OperatorClaims;
import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.AuthRequest;
import io.natrium.spi.auth.Credentials;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.nkey.AllowedAlgorithms;
import io.natrium.spi.nkey.PublicNkey.Kind;
import io.natrium.spi.transport.PeerInfo;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Stream;

/**
 * One login with everything that it depends on: operator, account, keys, user and peer. All of it
 * is sound until a test changes it. Belongs to one test.
 */
final class Login {

  static final long NOW = 1_800_000_000;
  static final TestKey OPERATOR = TestKey.of(Kind.OPERATOR, 1);
  static final TestKey OPERATOR_SIGNER = TestKey.of(Kind.OPERATOR, 2);
  static final TestKey ACCOUNT = TestKey.of(Kind.ACCOUNT, 1);
  static final TestKey SIGNER = TestKey.of(Kind.ACCOUNT, 2);
  static final TestKey SCOPED = TestKey.of(Kind.ACCOUNT, 3);
  static final TestKey OTHER_ACCOUNT = TestKey.of(Kind.ACCOUNT, 4);
  static final TestKey USER = TestKey.of(Kind.USER, 1);
  static final TestKey OTHER_USER = TestKey.of(Kind.USER, 2);
  static final String UNLIMITED = "\"subs\":-1,\"data\":-1,\"payload\":-1";
  private static final String NONCE = "abcdefghijklmno";

  boolean strict;
  TestKey accountIssuer = OPERATOR;
  String accountSubject = ACCOUNT.name();
  long accountExpires;
  long accountNotBefore;
  String accountLimits =
      UNLIMITED + ",\"conn\":-1,\"leaf\":-1,\"imports\":-1,\"exports\":-1,\"wildcards\":true";
  String accountMore = "";
  TestKey userIssuer = ACCOUNT;
  String issuerAccount = "";
  long issuedAt = NOW - 100;
  long userExpires;
  long userNotBefore;
  String userTerms = UNLIMITED;
  String userKind = "user";
  TestKey prover = USER;
  String provenNonce = NONCE;
  String host = "10.1.2.3";
  String scheme = "tcp";
  Set<String> pinned = Set.of();
  String sentinel = "";
  boolean withoutToken;
  boolean withoutAccount;

  final FakeAccounts kernel = new FakeAccounts();

  /** The account signs by a key of its own beside the main one. */
  Login signedBy(TestKey key) {
    userIssuer = key;
    issuerAccount = ACCOUNT.name();
    return this;
  }

  String accountToken() {
    String keys =
        "\"signing_keys\":[\"%s\",{\"kind\":\"user_scope\",\"key\":\"%s\",\"role\":\"r\",\"template\":{%s,\"pub\":{\"allow\":[\"to.{{name()}}.>\"]}}}]"
            .formatted(SIGNER.name(), SCOPED.name(), UNLIMITED);
    return accountIssuer.token(
        accountSubject,
        NOW - 1000,
        accountNotBefore,
        accountExpires,
        "{\"limits\":{%s},%s%s,\"type\":\"account\",\"version\":2}"
            .formatted(accountLimits, keys, accountMore));
  }

  String userToken() {
    String issued = issuerAccount.isEmpty() ? "" : "\"issuer_account\":\"" + issuerAccount + "\",";
    String terms = userTerms.isEmpty() ? "" : userTerms + ',';
    return userIssuer.token(
        USER.name(),
        issuedAt,
        userNotBefore,
        userExpires,
        "{%s%s\"type\":\"%s\",\"version\":2}".formatted(terms, issued, userKind));
  }

  private OperatorOptions options() {
    String token =
        OPERATOR.token(
            OPERATOR.name(),
            NOW - 2000,
            "{\"signing_keys\":[\"%s\"],\"strict_signing_key_usage\":%s,\"type\":\"operator\",\"version\":2}"
                .formatted(OPERATOR_SIGNER.name(), strict));
    try {
      return new OperatorOptions(
          List.of(OperatorClaims.read(token, Ed25519Check::isGood)),
          List.of(),
          new ResolverOptions.Memory(),
          withoutAccount ? Map.of() : Map.of(ACCOUNT.name(), accountToken()),
          pinned,
          sentinel);
    } catch (BadTokenException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  /** What becomes of it. */
  AuthDecision decide() {
    OperatorOptions options = options();
    return decide(1, new MemoryResolver(options::preload), () -> {}).get(0);
  }

  /** What becomes of many peers that come while their account is being looked for. */
  List<AuthDecision> decideTogether(int peers) {
    CompletableFuture<Optional<String>> found = new CompletableFuture<>();
    return decide(peers, name -> found, () -> found.complete(Optional.of(accountToken())));
  }

  private List<AuthDecision> decide(int peers, AccountResolver resolver, Runnable meanwhile) {
    OperatorOptions options = options();
    Clock clock = Clock.fixed(Instant.ofEpochSecond(NOW), ZoneOffset.UTC);
    ScheduledExecutorService timers = Executors.newSingleThreadScheduledExecutor();
    try {
      ClaimedAccounts accounts =
          new ClaimedAccounts(
              () -> options.rules(AllowedAlgorithms.ALL), kernel, timers, Runnable::run, clock);
      AccountLookup lookup = new AccountLookup(accounts, resolver, clock);
      JwtAuthenticator authenticator =
          new JwtAuthenticator(
              () -> options,
              () -> options.rules(AllowedAlgorithms.ALL),
              new TokenCache(MemoryBudget.of(1 << 30)),
              lookup,
              Optional::empty,
              null,
              Runnable::run,
              clock);
      AuthRequest request = request();
      List<CompletionStage<AuthDecision>> verdicts =
          Stream.generate(() -> authenticator.decide(request)).limit(peers).toList();
      meanwhile.run();
      return verdicts.stream().map(verdict -> verdict.toCompletableFuture().join()).toList();
    } finally {
      timers.shutdownNow();
    }
  }

  private AuthRequest request() {
    Credentials shown =
        withoutToken
            ? Credentials.NONE
            : new Credentials(
                "", "", "", userToken(), "", prover == null ? "" : prover.answer(provenNonce));
    return new AuthRequest(
        "nats", new PeerInfo(scheme, host, 4000, new HashMap<>()), Optional.empty(), shown, NONCE);
  }
}
