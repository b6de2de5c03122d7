package io.natrium.auth.jwt;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Asks the resolvers of other servers for tokens. Those without the token answer with nothing, and
 * may well be first. Thread: any.
 */
final class OtherResolvers implements AccountResolver {
  /** Once a server has answered with nothing, the others have this part of the timeout left. */
  private static final int GRACE_DIVISOR = 4;

  private final ClaimsRequests requests;
  private final ScheduledExecutorService timers;
  private final Duration timeout;
  private final BooleanSupplier clustered;
  private final AtomicLong asked = new AtomicLong();
  private final Map<String, CompletableFuture<Optional<String>>> byReply =
      new ConcurrentHashMap<>();
  private volatile boolean heard;

  OtherResolvers(
      ClaimsRequests requests,
      ScheduledExecutorService timers,
      Duration timeout,
      BooleanSupplier clustered) {
    this.requests = requests;
    this.timers = timers;
    this.timeout = timeout;
    this.clustered = clustered;
    requests.listen(
        requests.inbox() + ".*", (message, token) -> answered(message.subject(), token));
  }

  /** Notes that somebody else has sent a request that resolvers send. */
  void hear() {
    heard = true;
  }

  /** Whether there may be any: in the cluster, or behind a leaf node's connection. */
  boolean mayExist() {
    return heard || clustered.getAsBoolean();
  }

  @Override
  public CompletionStage<Optional<String>> fetch(String account) {
    String reply = requests.inbox() + '.' + asked.incrementAndGet();
    CompletableFuture<Optional<String>> found = new CompletableFuture<>();
    byReply.put(reply, found);
    boolean listened =
        requests.ask("$SYS.REQ.ACCOUNT." + account + ".CLAIMS.LOOKUP", reply, new byte[0]);
    timers.schedule(
        () -> unanswered(reply), listened ? timeout.toNanos() : 0, TimeUnit.NANOSECONDS);
    return found;
  }

  private void unanswered(String reply) {
    if (mayExist()) {
      Optional.ofNullable(byReply.remove(reply))
          .ifPresent(
              found ->
                  found.completeExceptionally(
                      new IOException("no server with a full resolver answers")));
    } else {
      end(reply, Optional.empty());
    }
  }

  private void answered(String reply, String token) {
    if (token.isEmpty()) {
      giveUp(reply, timeout.dividedBy(GRACE_DIVISOR));
    } else {
      end(reply, Optional.of(token));
    }
  }

  private void giveUp(String reply, Duration after) {
    timers.schedule(() -> end(reply, Optional.empty()), after.toNanos(), TimeUnit.NANOSECONDS);
  }

  private void end(String reply, Optional<String> token) {
    Optional.ofNullable(byReply.remove(reply)).ifPresent(found -> found.complete(token));
  }
}
