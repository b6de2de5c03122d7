package io.natrium.auth.jwt;

import io.natrium.shared.jwt.BadTokenException;
import io.natrium.shared.trust.Claim;
import io.natrium.shared.trust.ClaimOrder.Source;
import io.natrium.shared.trust.ClaimOrder.Verdict;
import io.natrium.shared.trust.SigningRules;
import io.natrium.spi.nkey.PublicNkey.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The parts of one server that keep claims in a directory, without a network. */
final class Resolver {
  static final TestKey OPERATOR = TestKey.of(Kind.OPERATOR, 1);
  static final SigningRules RULES =
      new SigningRules(List.of(), List.of(OPERATOR.name()), any -> true);

  final TokenDirectory directory;
  final ClaimedAccounts accounts;
  final ClaimStore store;
  final Packs packs;
  private final Preload preload;

  /** Starts as the plugin does. No claim may expire later, since there are no timers. */
  Resolver(ResolverOptions.Directory options, Map<String, String> preloaded, InstantSource time)
      throws IOException {
    Clock clock = time.withZone(ZoneOffset.UTC);
    accounts = new ClaimedAccounts(() -> RULES, new FakeAccounts(), null, Runnable::run, clock);
    directory = new TokenDirectory(options, () -> preloaded);
    store = new ClaimStore(directory, () -> RULES, accounts, clock);
    packs = new Packs(options, directory, store, () -> RULES);
    preload = new Preload(() -> preloaded, store);
    store.reconcile(directory.contested());
    preload.offerAll();
  }

  static ResolverOptions.Directory full(Path folder, boolean hardDelete) {
    return new ResolverOptions.Directory(
        folder, 0, true, true, hardDelete, Duration.ZERO, Duration.ZERO, Duration.ZERO);
  }

  static ResolverOptions.Directory cache(Path folder, int limit) {
    return new ResolverOptions.Directory(
        folder, limit, false, true, true, Duration.ZERO, Duration.ZERO, Duration.ZERO);
  }

  static String account(int number) {
    return TestKey.of(Kind.ACCOUNT, number).name();
  }

  static Claim jwt(String account, long second, String tag) throws BadTokenException {
    return Claim.Issued.read(
        account,
        OPERATOR.token(
            account, second, "{\"tags\":[\"" + tag + "\"],\"type\":\"account\",\"version\":2}"));
  }

  static Claim deletion(String account, long second, String tag) throws BadTokenException {
    return Claim.Deleted.read(
        account,
        OPERATOR.token(
            OPERATOR.name(),
            second,
            "{\"tags\":[\"%s\"],\"accounts\":[\"%s\"],\"version\":2}".formatted(tag, account)));
  }

  Verdict push(Claim claim) throws BadTokenException, IOException {
    return store.offer(claim, Source.CHANGE).verdict();
  }

  void reload() throws IOException {
    store.reconcile(directory.read());
    preload.offerAll();
  }

  /** The JWT by which a user of an account is judged, empty for none. */
  String login(String account) throws IOException {
    if (accounts.get(account) == null) {
      Optional<String> token = store.token(account);
      accounts.fetch(account, name -> CompletableFuture.completedStage(token));
    }
    return accounts.token(account).orElse("");
  }

  /** The answer of another server to this one's synchronization. */
  List<String> ask(Resolver other) throws IOException {
    return other.answer(packs.request(), packs.reply("inbox"));
  }

  List<String> answer(byte[] request, String reply) throws IOException {
    List<String> lines = new ArrayList<>();
    packs.pack(request, reply, lines::add);
    return lines;
  }
}
