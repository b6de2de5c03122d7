package io.natrium.kernel.intercept;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.kernel.interest.SubjectRule;
import io.natrium.spi.intercept.Interception;
import io.natrium.spi.intercept.InterceptorSpec;
import io.natrium.spi.intercept.MessageInterceptor;
import io.natrium.spi.session.Message;
import io.natrium.spi.transport.IoLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The place of an interceptor among the rules of a subject. Holds nothing of an interceptor that
 * left. Thread: any; never blocks.
 */
public final class InterceptorRule extends SubjectRule {

  private static final Logger LOG = LoggerFactory.getLogger(InterceptorRule.class);
  private static final Interception PASS = new Interception.Pass();
  private static final Interception FAILED = new Interception.Reject("the interceptor failed");
  private static final Interception ABSENT = new Interception.Reject("the interceptor is away");

  private final InterceptorSpec spec;
  private final LongAdder refused;
  private volatile Place place;

  /** Who judges messages now; equal by identity. */
  private static final class Place {

    /** Nobody; messages are denied. */
    static final Place SHUT = new Place(null);

    /** Nobody; messages pass. */
    static final Place FREE = new Place(null);

    /** Null while messages wait until the place changes. */
    private final MessageInterceptor interceptor;

    private final CompletableFuture<Void> change = new CompletableFuture<>();

    Place(MessageInterceptor interceptor) {
      this.interceptor = interceptor;
    }
  }

  InterceptorRule(InterceptorSpec spec, MessageInterceptor interceptor, LongAdder refused) {
    super(spec.subject().getBytes(UTF_8), spec.order());
    this.spec = spec;
    this.refused = refused;
    this.place = new Place(interceptor);
  }

  InterceptorSpec spec() {
    return spec;
  }

  void take(MessageInterceptor interceptor) {
    change(new Place(interceptor));
  }

  void vacate() {
    change(new Place(null));
  }

  void shut() {
    change(Place.SHUT);
  }

  void free() {
    change(Place.FREE);
  }

  private void change(Place next) {
    Place former;
    synchronized (this) {
      former = place;
      place = next;
    }
    if (former != Place.SHUT && former != Place.FREE) {
      former.change.complete(null);
    }
  }

  /**
   * Has the interceptors of a subject judge a message, which is not borrowed. Completes with the
   * verdict that stops it, or else the last replacement, or else a pass; never fails. Inline
   * interceptors run on the loop.
   */
  public static CompletableFuture<Interception> judge(
      SubjectRule[] rules, Message message, IoLoop loop) {
    CompletableFuture<Interception> judged = CompletableFuture.completedFuture(PASS);
    for (SubjectRule rule : rules) {
      judged = judged.thenCompose(before -> ((InterceptorRule) rule).after(before, message, loop));
    }
    return judged;
  }

  /** The message that goes on after a verdict, null if none does. */
  public static Message passed(Interception verdict, Message message) {
    if (verdict instanceof Interception.Replace replace) {
      return replace.message();
    }
    return verdict instanceof Interception.Pass ? message : null;
  }

  private CompletableFuture<Interception> after(
      Interception before, Message published, IoLoop loop) {
    Message message = passed(before, published);
    if (message == null) {
      return CompletableFuture.completedFuture(before);
    }
    return judge(new Question(message, loop, System.nanoTime()))
        .thenApply(
            verdict -> {
              if (verdict instanceof Interception.Reject reject) {
                LOG.debug(
                    "A message on \"{}\" was rejected: {}", message.subject(), reject.reason());
              }
              return verdict instanceof Interception.Pass ? before : verdict;
            });
  }

  /** A message and the time since which its publisher waits. */
  private record Question(Message message, IoLoop loop, long since) {

    long left(InterceptorSpec spec) {
      return Math.max(1, spec.deadline().toNanos() - (System.nanoTime() - since));
    }
  }

  private CompletableFuture<Interception> judge(Question question) {
    Place now = place;
    if (now == Place.SHUT) {
      return refuse();
    }
    if (now == Place.FREE) {
      return CompletableFuture.completedFuture(PASS);
    }
    if (now.interceptor == null) {
      return now.change
          .copy()
          .orTimeout(question.left(spec), TimeUnit.NANOSECONDS)
          .handle((nothing, late) -> late == null)
          .thenCompose(changed -> changed ? judge(question) : refuse());
    }
    return spec.inline() && !question.loop().inLoop()
        ? CompletableFuture.supplyAsync(() -> judge(question), question.loop())
            .thenCompose(verdict -> verdict)
        : ask(now, question);
  }

  private CompletableFuture<Interception> refuse() {
    refused.increment();
    return CompletableFuture.completedFuture(ABSENT);
  }

  private CompletableFuture<Interception> ask(Place asked, Question question) {
    CompletableFuture<Interception> stage;
    try {
      stage = asked.interceptor.onPublish(question.message()).toCompletableFuture();
    } catch (RuntimeException failure) {
      stage = CompletableFuture.failedFuture(failure);
    }
    if (!stage.isDone()) {
      // its own stage, so that whoever was to give the verdict learns that it is late
      stage = stage.orTimeout(question.left(spec), TimeUnit.NANOSECONDS);
    } else if (!stage.isCompletedExceptionally()) {
      return stage;
    }
    return stage
        .handle((verdict, failure) -> settle(asked, question, verdict, failure))
        .thenCompose(verdict -> verdict);
  }

  private CompletableFuture<Interception> settle(
      Place asked, Question question, Interception verdict, Throwable failure) {
    if (failure == null) {
      return CompletableFuture.completedFuture(verdict);
    }
    if (spec.failOpen() || place == asked) {
      return CompletableFuture.completedFuture(onFailure(failure));
    }
    return judge(question); // it left while it was asked: the message goes by its slot
  }

  /** The plugin counts and logs its failures, but not each message. */
  private Interception onFailure(Throwable failure) {
    LOG.debug(
        "The interceptor of \"{}\" gave no verdict; its messages {}",
        spec.subject(),
        spec.failOpen() ? "pass" : "are refused",
        failure);
    return spec.failOpen() ? PASS : FAILED;
  }
}
