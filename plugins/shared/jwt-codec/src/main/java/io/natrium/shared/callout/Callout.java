package io.natrium.shared.callout;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.spi.account.AccountSpec;
import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.AuthRequest;
import io.natrium.spi.auth.Credentials;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.auth.Permissions;
import io.natrium.spi.auth.Refusal;
import io.natrium.spi.auth.SubjectRules;
import io.natrium.spi.nkey.PublicNkey;
import io.natrium.spi.plugin.ServerKeys;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.Sessions;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the service and waits for its answers, each on a subject of its own. Thread: any asks;
 * tokens are made and judged on the plugin's threads.
 */
public final class Callout implements AutoCloseable {

  /** Where the service is asked; nobody who is in its account may ask there. */
  public static final String SUBJECT = "$SYS.REQ.USER.AUTH";

  private static final Logger LOG = LoggerFactory.getLogger(Callout.class);

  /** A timer that is later than this shows a pause of the process. */
  private static final long PAUSE_NANOS = 250_000_000;

  private static final int MOST_OPEN = 65_536;
  private static final String INBOX = "$SYS._INBOX.";

  private final Sessions sessions;
  private final Function<String, Optional<AccountSpec>> accounts;
  private final ServerKeys keys;
  private final RequestClaims claims;
  private final AnswerJudge judge;
  private final ScheduledExecutorService workers;
  private final SecureRandom random = new SecureRandom();
  private final Map<String, Question> open = new ConcurrentHashMap<>();

  /** By the account of the service. Guarded by this. */
  private final Map<String, Line> lines = new HashMap<>();

  /** A client in the account of the service, and how that account was when it was opened. */
  private record Line(InternalClient client, AccountSpec account, String inbox) {}

  /**
   * Makes a callout.
   *
   * @param accounts gives an account; the same object while nothing of it changed
   * @param workers makes and judges tokens
   */
  public Callout(
      Sessions sessions,
      Function<String, Optional<AccountSpec>> accounts,
      ServerKeys keys,
      RequestClaims claims,
      AnswerJudge judge,
      ScheduledExecutorService workers) {
    this.sessions = sessions;
    this.accounts = accounts;
    this.keys = keys;
    this.claims = claims;
    this.judge = judge;
    this.workers = workers;
  }

  /**
   * Asks the service about a peer.
   *
   * @param knownAs as whom the peer is known, or what it says of itself
   * @return its verdict; a refusal if it does not answer in time
   */
  public CompletionStage<AuthDecision> ask(Callee callee, AuthRequest request, String knownAs) {
    CompletableFuture<AuthDecision> verdict = new CompletableFuture<>();
    if (open.size() >= MOST_OPEN) {
      verdict.complete(refused(callee, request, "too many peers wait for the auth callout"));
      return verdict;
    }
    try {
      workers.execute(() -> send(callee, request, knownAs, verdict));
    } catch (RejectedExecutionException stopped) {
      verdict.completeExceptionally(stopped);
    }
    return verdict;
  }

  private void send(
      Callee callee, AuthRequest request, String knownAs, CompletableFuture<AuthDecision> verdict) {
    try {
      Optional<Line> now = line(callee);
      if (now.isEmpty()) {
        String why =
            "No valid account \"" + callee.account() + "\" for auth callout request: not found";
        LOG.warn("{}", why);
        verdict.complete(refused(callee, request, why));
        return;
      }
      Instant sent = Instant.now(Clock.systemUTC());
      Question question =
          new Question(
              callee,
              request,
              knownAs,
              Ed25519Keys.newUser(random),
              sent.plus(request.patience()),
              verdict);
      String reply = now.get().inbox() + newToken();
      open.put(reply, question);
      verdict.whenComplete((decision, failure) -> open.remove(reply));
      giveUpAfter(request.patience(), question);
      now.get().client().publish(message(question, reply, sent));
    } catch (RuntimeException
        | Error failure) { // whatever it is, the peer must not be left waiting
      verdict.completeExceptionally(failure);
    }
  }

  private Message message(Question question, String reply, Instant now) {
    byte[] token = claims.token(question, now).getBytes(US_ASCII);
    Optional<SealedBox> box = box(question.callee());
    if (box.isEmpty()) {
      return Message.of(SUBJECT, reply, null, token);
    }
    String headers = "NATS/1.0\r\nNats-Server-Xkey: " + keys.curvePublicKey() + "\r\n\r\n";
    return Message.of(SUBJECT, reply, headers.getBytes(US_ASCII), box.get().seal(token, random));
  }

  /** The box that is shared with the service, if it wants one. */
  private Optional<SealedBox> box(Callee callee) {
    return PublicNkey.decode(callee.curveKey(), PublicNkey.Kind.CURVE)
        .map(curveKey -> new SealedBox(keys.agree(curveKey)));
  }

  private void giveUpAfter(Duration patience, Question question) {
    long due = System.nanoTime() + patience.toNanos();
    workers.schedule(
        () -> {
          if (System.nanoTime() - due > PAUSE_NANOS) { // the response may wait in a socket
            workers.schedule(() -> giveUp(question), 3 * PAUSE_NANOS, TimeUnit.NANOSECONDS);
          } else {
            giveUp(question);
          }
        },
        patience.toNanos(),
        TimeUnit.NANOSECONDS);
  }

  private void giveUp(Question question) {
    if (question.verdict().complete(refused(question.callee(), question.request(), ""))) {
      LOG.debug(
          "Authorization callout response not received in time on account \"{}\"",
          question.callee().account());
    }
  }

  private String newToken() {
    byte[] bytes = new byte[16];
    random.nextBytes(bytes);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  private synchronized Optional<Line> line(Callee callee) {
    AccountSpec account = accounts.apply(callee.account()).orElse(null);
    Line former = lines.get(callee.account());
    if (former != null && former.account() == account) {
      return Optional.of(former);
    }
    if (former != null) {
      lines.remove(callee.account()).client().close();
    }
    if (account == null) {
      return Optional.empty();
    }
    InternalClient client = sessions.internal(account.name(), "auth callout");
    Line line = new Line(client, account, INBOX + newToken() + '.');
    lines.put(callee.account(), line);
    client.subscribe(line.inbox() + '*', null, workers, this::answered);
    return Optional.of(line);
  }

  private void answered(Message answer) {
    Question question = open.get(answer.subject());
    if (question != null) {
      try {
        question.verdict().complete(judged(question, answer.payload()));
      } catch (RuntimeException | Error failure) { // as above
        question.verdict().completeExceptionally(failure);
      }
    }
  }

  private AuthDecision judged(Question question, byte[] answer) {
    try {
      return new AuthDecision.Admit(
          judge.judge(question, answer, box(question.callee()), Instant.now(Clock.systemUTC())));
    } catch (RefusedException refused) {
      LOG.warn("{}", refused.getMessage());
      return new AuthDecision.Deny(
          who(question.request()),
          refused.refusal(),
          question.callee().account(),
          refused.getMessage());
    }
  }

  /** The same grant where it is to the account of the service: it may not ask the service. */
  public static Grant withoutAsking(Grant grant) {
    SubjectRules all = new SubjectRules(Optional.empty(), List.of());
    SubjectRules publish = grant.permissions().flatMap(Permissions::publish).orElse(all);
    SubjectRules subscribe = grant.permissions().flatMap(Permissions::subscribe).orElse(all);
    List<String> denied = new ArrayList<>(publish.deny());
    denied.add(SUBJECT);
    return grant.withPermissions(
        Optional.of(
            new Permissions(
                Optional.of(new SubjectRules(publish.allow(), denied)),
                Optional.of(subscribe),
                grant.permissions().flatMap(Permissions::responses))));
  }

  private static AuthDecision refused(Callee callee, AuthRequest request, String explanation) {
    return new AuthDecision.Deny(who(request), Refusal.CREDENTIALS, callee.account(), explanation);
  }

  private static String who(AuthRequest request) {
    Credentials shown = request.credentials();
    boolean named = !shown.nkey().isEmpty() || !shown.user().isEmpty();
    return named ? shown.described() : "User \"N/A\"";
  }

  @Override
  public synchronized void close() {
    lines.values().forEach(line -> line.client().close());
    lines.clear();
  }
}
