package io.natrium.auth.jwt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.session.Message;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks other servers for the claims that this one has missed, and answers them. A server that has
 * just started asks often, because until it has an answer it admits what was revoked meanwhile. A
 * cache asks only then. Thread: that of the requests.
 */
final class Synchronization {

  private static final Logger LOG = LoggerFactory.getLogger(Synchronization.class);
  private static final String PACK = "$SYS.REQ.CLAIMS.PACK";
  private static final long MIN_PAUSE_MILLIS = 200;

  /** The routes to the other servers are there by then, if one of them is. */
  private static final long ROUTES_MILLIS = 2000;

  /** Less than a server waits for the answer to a lookup. */
  private static final long MAX_HOLD_MILLIS = 400;

  private enum State {
    /** No other server has answered. */
    ALONE,
    /** One has, but it may have been down too. */
    ANSWERED,
    STEADY
  }

  private final Packs packs;
  private final ClaimsRequests requests;
  private final OtherResolvers others;
  private final ScheduledExecutorService timers;
  private final CompletableFuture<Void> caughtUp = new CompletableFuture<>();
  private State state = State.ALONE;
  private long aloneMillis;

  /** Whether a line of an unfinished answer has come since the last regular request was due. */
  private boolean isReceiving;

  private long nextAskBackNanos = System.nanoTime();

  Synchronization(
      Packs packs,
      ClaimsRequests requests,
      OtherResolvers others,
      ScheduledExecutorService timers) {
    this.packs = packs;
    this.requests = requests;
    this.others = others;
    this.timers = timers;
  }

  void start() {
    requests.listen(Packs.replies(requests.inbox()), (message, text) -> merge(text));
    if (packs.options().full()) {
      requests.listen(PACK, (message, text) -> pack(message));
    }
    after(others.mayExist() ? MIN_PAUSE_MILLIS : ROUTES_MILLIS / 2, this::tick);
  }

  private void tick() {
    if (state == State.ALONE) {
      long pause =
          others.mayExist()
              ? Math.max(MIN_PAUSE_MILLIS, aloneMillis / 4)
              : Math.max(ROUTES_MILLIS, aloneMillis);
      aloneMillis += after(pause, this::tick);
      ask();
    } else if (state == State.ANSWERED) {
      state = State.STEADY;
      after(ROUTES_MILLIS, packs.options().full() ? this::tick : this::askAfterAnswer);
    } else {
      after(isReceiving ? ROUTES_MILLIS : Long.MAX_VALUE, this::tick);
      askUnlessReceiving();
    }
  }

  private void askAfterAnswer() {
    if (isReceiving) {
      after(ROUTES_MILLIS, this::askAfterAnswer);
    }
    askUnlessReceiving();
  }

  /** On a slow link, each request would queue all tokens once more behind those on their way. */
  private void askUnlessReceiving() {
    if (!isReceiving) {
      ask();
    }
    isReceiving = false;
  }

  /** Runs a task after a time, but at most after {@code interval}; returns that time. */
  private long after(long millis, Runnable task) {
    long delay = Math.max(1, Math.min(millis, packs.options().interval().toMillis()));
    timers.schedule(() -> requests.execute(task), delay, TimeUnit.MILLISECONDS);
    return delay;
  }

  private void ask() {
    requests.ask(PACK, packs.reply(requests.inbox()), packs.request());
  }

  /**
   * Holds the answer to a lookup until the first synchronization, for a short time. nats-server
   * would take back an account that it has deleted, and keep it until its restart.
   */
  void whenCaughtUp(Runnable answer) {
    if (!caughtUp.isDone() && caughtUp.getNumberOfDependents() == 0) {
      ask();
      after(MAX_HOLD_MILLIS, () -> caughtUp.complete(null));
    }
    caughtUp.thenRun(() -> requests.execute(answer));
  }

  private void merge(String lines) {
    if (state == State.ALONE) {
      state = State.ANSWERED;
    }
    isReceiving = !lines.isEmpty();
    lines.lines().filter(line -> !line.isEmpty()).forEach(packs::merge);
    if (lines.isEmpty()) {
      caughtUp.complete(null);
    }
  }

  private void pack(Message request) {
    if (request.replyLength() == 0 || requests.isOwn(request)) {
      return;
    }
    others.hear();
    try {
      packs.pack(
          request.payload(),
          request.reply(),
          line -> requests.answer(request, line.getBytes(UTF_8)));
    } catch (IOException unreadable) {
      LOG.error("The directory of account tokens cannot be read", unreadable);
    }
    requests.answer(request, new byte[0]);
    if (state == State.ALONE && request.payload().length > 0) {
      askBack();
    }
  }

  /**
   * A server's request shows that it can be asked now. All servers hear each request, so without a
   * pause those that start together would multiply them.
   */
  private void askBack() {
    long now = System.nanoTime();
    if (now - nextAskBackNanos >= 0) {
      nextAskBackNanos = now + TimeUnit.MILLISECONDS.toNanos(MIN_PAUSE_MILLIS);
      ask();
    }
  }
}
