package io.natrium.http.jetstream;

import io.natrium.http.login.Addressee;
import io.natrium.http.login.Caller;
import io.natrium.http.wire.Problem;
import io.natrium.http.wire.Stages;
import io.natrium.shared.jetstream.PubAck;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.Headers;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import io.natrium.spi.wire.Quoted;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * One message on its way to a stream. Only that stream's answer decides what became of it, and a
 * refusal without one needs proof that the stream cannot have it. Owner: the request's loop.
 */
final class Publication implements Addressee {
  private static final String EXPECTED_STREAM = "Nats-Expected-Stream";

  /**
   * Natrium checks it and stores neither header. Other servers check only the expected stream, and
   * keep that even in what they republish, so only a post has it.
   */
  private static final String ADDRESS = "Nats-Expected-Address";

  /** What the subject of a message can reach. */
  enum Scope {
    /** Any stream that listens, also behind leaf nodes and imports. */
    ANYWHERE,
    /** The JetStream whose API has described the bucket. */
    OBJECTS,
    /** The JetStream whose prefix it is sent with. */
    KEYS
  }

  /** What others than the stream have said of the message in flight. */
  private enum Hint {
    MISDIRECTED,
    NO_RESPONDERS,
    LATE
  }

  private final StreamClient stream;
  private final Caller caller;
  private final Scope scope;
  private final String subject;
  private final String target;
  private final Headers headers;
  private final byte[] payload;
  private final long deadline = System.nanoTime() + StreamClient.TIMEOUT.toNanos();
  private final Set<Hint> hints = EnumSet.noneOf(Hint.class);
  private Optional<PubAck> answer = Optional.empty();

  Publication(StreamClient stream, Scope scope, String subject, Headers headers, byte[] payload) {
    this.stream = stream;
    this.scope = scope;
    this.subject = subject;
    this.headers = scope == Scope.ANYWHERE ? headers.with(EXPECTED_STREAM, stream.name()) : headers;
    this.payload = payload;
    caller = stream.caller();
    target = scope == Scope.KEYS ? stream.api().forKey(subject) : subject;
  }

  /** Keeps a message out of all other streams. */
  static Headers address(StreamClient stream, Headers headers) {
    return headers.with(
        ADDRESS, stream.name() + (stream.domain().isEmpty() ? "" : '.' + stream.domain()));
  }

  /** Publishes once. */
  CompletableFuture<PubAck> once() {
    return send(address(stream, headers).bytes()).thenApply(Optional::orElseThrow);
  }

  /**
   * Gives the PubAck, or nothing for a message that waits for the commit of its atomic batch. It
   * tries again only while nobody takes the message, as during an election.
   */
  CompletableFuture<Optional<PubAck>> store() {
    byte[] block = address(stream, headers).bytes();
    // The address must not lower the size that a sender may use.
    if (scope == Scope.KEYS) {
      return Stages.recover(
          store(block),
          problem ->
              problem.status() == 413
                  ? checkTakes(false).thenCompose(takes -> store(headers.bytes()))
                  : CompletableFuture.failedFuture(problem));
    }
    boolean fits = (long) block.length + payload.length <= caller.maxPayload();
    return store(fits || !stream.domain().isEmpty() ? block : headers.bytes());
  }

  private CompletableFuture<Optional<PubAck>> store(byte[] block) {
    return Stages.recover(
        send(block),
        problem -> {
          // The subjects of streams in one JetStream do not overlap. This proof needs no
          // permission.
          if (problem.status() == 504
              && hints.contains(Hint.MISDIRECTED)
              && otherDomains(true).filter(Set::isEmpty).isPresent()
              && stream.api().isLocal()
              && scope == Scope.ANYWHERE) {
            throw notTaken();
          }
          if (problem.fate() != Problem.Fate.NO_RESPONDERS) {
            throw problem;
          }
          return checkTakes(false)
              .thenCompose(
                  takes -> {
                    if (System.nanoTime() - deadline > 0) {
                      throw new Problem(
                              503,
                              "nothing stores "
                                  + Quoted.of(subject)
                                  + ": the stream is missing or has no leader, or its JetStream is off or out of reach")
                          .with(problem.fate());
                    }
                    return stream.pause().thenCompose(over -> store(block));
                  });
        });
  }

  private CompletableFuture<Optional<PubAck>> send(byte[] block) {
    hints.clear();
    answer = Optional.empty();
    return caller
        .askStream(target, block, payload, StreamClient.TIMEOUT, this)
        .thenApply(reply -> answer.map(this::checked));
  }

  private PubAck checked(PubAck ack) {
    if (ack.error().isPresent()) {
      throw ApiErrors.problemOf(ack.error().get());
    }
    if (ack.isDuplicate() && ack.sequence() == 0) { // as nats-server 2.10 says it
      throw new Problem(503, "a message with this ID is in flight").with(Problem.Fate.UNKNOWN);
    }
    if (scope == Scope.ANYWHERE) {
      stream.all().remember(caller.account(), ack);
    }
    return ack;
  }

  @Override
  public Verdict judge(Message reply) {
    if (Caller.statusOf(reply).startsWith("503")) {
      // A status names no sender, so the stream gets some time to contradict it.
      hints.add(Hint.NO_RESPONDERS);
      return hints.contains(Hint.LATE) ? Verdict.ANSWER : Verdict.DOUBT;
    }
    if (reply.payloadLength() == 0) {
      return scope == Scope.ANYWHERE && reply.headerLength() == 0 && isStaged(headers)
          ? Verdict.ANSWER
          : Verdict.OTHER;
    }
    byte[] said = reply.payload();
    // An echo would let a sender's body pass for the PubAck.
    Optional<PubAck> ack = Arrays.equals(said, payload) ? Optional.empty() : PubAck.read(said);
    if (ack.isPresent() && ack.get().isFrom(stream.name(), stream.domain())) {
      answer = ack;
      return Verdict.ANSWER;
    }
    if (ack.isPresent() && ack.get().isMisdirected()) {
      hints.add(Hint.MISDIRECTED);
      return Verdict.DOUBT;
    }
    return Verdict.OTHER;
  }

  /** Whether a message waits for the commit of its atomic batch. */
  static boolean isStaged(Headers headers) {
    return !headers.first("Nats-Batch-Id").orElse("").isEmpty()
        && headers.first("Nats-Batch-Commit").orElse("").isEmpty();
  }

  @Override
  public CompletableFuture<Void> check(boolean isLate) {
    if (isLate) {
      hints.add(Hint.LATE);
      if (hints.contains(Hint.NO_RESPONDERS)) {
        throw Caller.noResponders(target);
      }
    }
    return checkTakes(true);
  }

  private Optional<Set<String>> otherDomains(boolean wasTaken) {
    return scope == Scope.ANYWHERE && stream.domain().isEmpty()
        ? stream
            .all()
            .otherDomains(caller.account(), stream.name(), caller.mapped(subject), wasTaken)
        : Optional.of(Set.of());
  }

  /** Fails if each JetStream within reach says that it has no such stream for the subject. */
  private CompletableFuture<Void> checkTakes(boolean wasTaken) {
    Optional<Set<String>> others = otherDomains(wasTaken);
    if (others.isEmpty()) {
      return Stages.done();
    }
    CompletableFuture<Optional<Problem>> all = refusalOf(stream);
    for (String domain : others.get()) {
      all =
          all.thenCombine(
              refusalOf(new StreamClient(caller, stream.all(), domain, stream.name())),
              (one, other) ->
                  one.isEmpty() || other.isEmpty()
                      ? Optional.empty()
                      : one.get().status() == 403 || other.get().errorCode() == 0 ? other : one);
    }
    return all.thenAccept(
        refusal -> {
          if (refusal.isPresent()) {
            throw refusal.get();
          }
        });
  }

  private CompletableFuture<Optional<Problem>> refusalOf(StreamClient candidate) {
    return Stages.recover(
        candidate
            .checkExists()
            .thenApply(info -> info.flatMap(found -> refusalOf(found.object("config")))),
        missing -> CompletableFuture.completedFuture(Optional.of(missing)));
  }

  private Optional<Problem> refusalOf(JsonObject config) {
    if (config.has("mirror")) {
      return Optional.of(
          new Problem(
              409,
              Quoted.of(stream.name())
                  + " is a mirror; write to its origin "
                  + Quoted.of(config.object("mirror").text("name"))));
    }
    String mapped = target.equals(subject) ? caller.mapped(subject) : subject;
    if (config.texts("subjects").stream().anyMatch(filter -> Subjects.covers(filter, mapped))) {
      hints.remove(Hint.MISDIRECTED);
      return Optional.empty();
    }
    return Optional.of(notTaken());
  }

  private Problem notTaken() {
    return new Problem(
        404, "stream " + Quoted.of(stream.name()) + " does not store " + Quoted.of(subject));
  }
}
