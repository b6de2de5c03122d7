package io.natrium.http.jetstream;

import io.natrium.http.login.Caller;
import io.natrium.http.wire.Problem;
import io.natrium.http.wire.Stages;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.Headers;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import io.natrium.spi.transport.IoLoop;
import io.natrium.spi.wire.Quoted;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** One stream as a request may use it. Owner: the request's loop. */
public record StreamClient(Caller caller, String name) {
  static final Duration TIMEOUT = Duration.ofSeconds(5);
  static final Duration RETRY_DELAY = Duration.ofMillis(250);
  static final String EXPECTED_SEQUENCE = "Nats-Expected-Last-Subject-Sequence";

  /** For a request that has an alternative, or only explains a failure. */
  private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(1);

  IoLoop loop() {
    return caller.exchange().loop();
  }

  String subject(String operation) {
    return "$JS.API." + operation + '.' + name;
  }

  CompletableFuture<JsonObject> call(String subject, Map<String, ?> body, Duration timeout) {
    return caller
        .askJetStream(subject, Headers.NONE, new JsonOut().tree(body).bytes(), timeout)
        .thenApply(ApiErrors::read);
  }

  /** What the stream's leader says of it; empty if the user may not ask. */
  CompletableFuture<Optional<JsonObject>> info(Map<String, ?> request, Duration timeout) {
    String subject = subject("STREAM.INFO");
    return caller
        .mayPublish(subject)
        .thenCompose(
            may ->
                may
                    ? call(subject, request, timeout).thenApply(StreamClient::ofLeader)
                    : CompletableFuture.completedFuture(Optional.empty()));
  }

  private static Optional<JsonObject> ofLeader(JsonObject info) {
    if (info.object("cluster").has("name") && info.object("cluster").text("leader").isEmpty()) {
      throw new Problem(503, "the stream has no leader");
    }
    return Optional.of(info);
  }

  /** Publishes once, and gives the PubAck. */
  CompletableFuture<JsonObject> publish(String subject, Headers headers, byte[] payload) {
    return caller
        .askJetStream(subject, headers, payload, TIMEOUT)
        .thenApply(
            reply -> {
              JsonObject ack = ApiErrors.read(reply);
              if (!ack.text("stream").equals(name) || !ack.has("seq")) {
                throw new Problem(502, "the reply is not a PubAck of stream " + Quoted.of(name))
                    .with(Problem.Fate.UNKNOWN);
              }
              return ack;
            });
  }

  /**
   * Publishes, and gives the PubAck. It tries again only while nobody takes the message, as during
   * an election.
   */
  public CompletableFuture<JsonObject> store(String subject, Headers headers, byte[] payload) {
    return store(subject, headers, payload, System.nanoTime() + TIMEOUT.toNanos());
  }

  private CompletableFuture<JsonObject> store(
      String subject, Headers headers, byte[] payload, long deadline) {
    return Stages.recover(
        publish(subject, headers, payload),
        problem -> {
          boolean isUnheard = problem.fate() == Problem.Fate.NO_RESPONDERS;
          if (!isUnheard
              && problem.status() != 502
              && problem.status() != 504
              && problem.errorCode() != ApiErrors.OTHER_STREAM) {
            throw problem;
          }
          return checkTakes(subject, problem.fate())
              .thenCompose(
                  takes -> {
                    if (!isUnheard) {
                      throw problem;
                    }
                    if (System.nanoTime() - deadline > 0) {
                      throw new Problem(
                              503,
                              "nothing stores "
                                  + Quoted.of(subject)
                                  + ": JetStream is off, or the stream is missing or has no leader")
                          .with(problem.fate());
                    }
                    return pause().thenCompose(over -> store(subject, headers, payload, deadline));
                  });
        });
  }

  CompletableFuture<Void> pause() {
    caller.exchange().checkNotAborted();
    return Stages.after(loop(), RETRY_DELAY).thenRun(caller.exchange()::checkNotAborted);
  }

  /**
   * Fails if the stream is missing or does not have the subject. A publisher sees only that there
   * is no PubAck.
   */
  private CompletableFuture<Void> checkTakes(String subject, Problem.Fate fate) {
    return checkExists(fate)
        .thenAccept(
            info -> {
              String origin = originOf(info);
              if (!origin.isEmpty()) {
                throw new Problem(
                        409, Quoted.of(name) + " is a mirror; write to " + Quoted.of(origin))
                    .with(fate);
              }
              String mapped = caller.mapped(subject);
              if (info.isPresent()
                  && info.get().object("config").texts("subjects").stream()
                      .noneMatch(filter -> Subjects.covers(filter, mapped))) {
                throw new Problem(
                        404, "stream " + Quoted.of(name) + " does not store " + Quoted.of(subject))
                    .with(fate);
              }
            });
  }

  /** The stream that this one mirrors; empty for none, or if the user may not ask. */
  CompletableFuture<String> origin() {
    return checkExists(Problem.Fate.REFUSED).thenApply(StreamClient::originOf);
  }

  private static String originOf(Optional<JsonObject> info) {
    return info.map(found -> found.object("config").object("mirror").text("name")).orElse("");
  }

  private CompletableFuture<Optional<JsonObject>> checkExists(Problem.Fate fate) {
    return Stages.recover(
        info(Map.of(), SHORT_TIMEOUT),
        problem -> {
          if (problem.errorCode() != 0 && !problem.isTemporary()) {
            throw problem.with(fate);
          }
          return CompletableFuture.completedFuture(Optional.empty());
        });
  }

  /**
   * The last message of a subject, by whichever kind of get the stream and the user's permissions
   * allow.
   */
  CompletableFuture<Optional<Stored>> last(String subject) {
    String direct = subject("DIRECT.GET") + '.' + subject;
    return caller
        .mayPublish(direct)
        .thenCombine(
            caller.mayPublish(subject("STREAM.MSG.GET")),
            (mayDirect, mayAsk) -> {
              if (mayAsk && !mayDirect) {
                return lastByApi(subject);
              }
              return Stages.recover(
                  caller
                      .askJetStream(
                          direct, Headers.NONE, new byte[0], mayAsk ? SHORT_TIMEOUT : TIMEOUT)
                      .thenApply(StreamClient::ofDirectGet),
                  problem -> {
                    if (problem.status() < 500) {
                      throw problem;
                    }
                    return mayAsk
                        ? lastByApi(subject)
                        : checkExists(problem.fate())
                            .thenCompose(exists -> CompletableFuture.failedFuture(problem));
                  });
            })
        .thenCompose(found -> found);
  }

  private static Optional<Stored> ofDirectGet(Message reply) {
    Headers headers = Headers.of(reply);
    // The server's headers follow the stored ones, which may have the same names.
    List<String> sequences = headers.all("Nats-Sequence");
    List<String> times = headers.all("Nats-Time-Stamp");
    String sequence = sequences.isEmpty() ? "" : sequences.get(sequences.size() - 1);
    if (times.isEmpty() || !sequence.matches("[0-9]{1,18}")) {
      ApiErrors.checkReadable(reply);
      if (Caller.statusOf(reply).startsWith("404")) {
        return Optional.empty();
      }
      throw new Problem(503, "the direct get failed: " + Caller.statusOf(reply));
    }
    Headers stored =
        headers
            .without("Nats-Sequence")
            .without("Nats-Time-Stamp")
            .without("Nats-Stream")
            .without("Nats-Subject");
    return Optional.of(
        new Stored(Long.parseLong(sequence), times.get(times.size() - 1), stored.applyTo(reply)));
  }

  private CompletableFuture<Optional<Stored>> lastByApi(String subject) {
    return Stages.recover(
        call(subject("STREAM.MSG.GET"), Map.of("last_by_subj", subject), TIMEOUT)
            .thenApply(
                response -> {
                  JsonObject found = response.object("message");
                  Base64.Decoder base64 = Base64.getDecoder();
                  return Optional.of(
                      new Stored(
                          found.number("seq"),
                          found.text("time"),
                          Message.of(
                              subject,
                              null,
                              base64.decode(found.text("hdrs")),
                              base64.decode(found.text("data")))));
                }),
        problem ->
            problem.errorCode() == ApiErrors.NO_MESSAGE
                ? CompletableFuture.completedFuture(Optional.empty())
                : CompletableFuture.failedFuture(problem));
  }
}
