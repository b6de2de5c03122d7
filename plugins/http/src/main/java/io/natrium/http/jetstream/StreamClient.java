package io.natrium.http.jetstream;

import io.natrium.http.login.Caller;
import io.natrium.http.wire.Problem;
import io.natrium.http.wire.Stages;
import io.natrium.shared.jetstream.ApiError;
import io.natrium.shared.jetstream.ApiPrefix;
import io.natrium.shared.jetstream.Leadership;
import io.natrium.shared.jetstream.PubAck;
import io.natrium.shared.jetstream.Stored;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.Headers;
import io.natrium.spi.session.Message;
import io.natrium.spi.transport.IoLoop;
import io.natrium.spi.wire.Quoted;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One stream as a request may use it. Owner: the request's loop.
 *
 * @param domain the one that the request names, empty for none
 */
public record StreamClient(
    Caller caller, JetStreams all, ApiPrefix api, String domain, String name) {
  private static final Logger LOG = LoggerFactory.getLogger(StreamClient.class);
  static final String MESSAGE_ID = "Nats-Msg-Id";
  static final Duration TIMEOUT = Duration.ofSeconds(5);
  static final Duration RETRY_DELAY = Duration.ofMillis(250);
  static final String EXPECTED_SEQUENCE = "Nats-Expected-Last-Subject-Sequence";

  /** For a request that has an alternative, or only explains a failure. */
  private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(1);

  public StreamClient(Caller caller, JetStreams all, String domain, String name) {
    this(caller, all, ApiPrefix.ofDomain(domain), domain, name);
  }

  /** Another stream of the same JetStream. */
  StreamClient sibling(String other) {
    return new StreamClient(caller, all, api, domain, other);
  }

  /** The stream that a mirror's configuration names. */
  StreamClient origin(JsonObject mirror) {
    return new StreamClient(caller, all, api.ofOrigin(mirror), "", mirror.text("name"));
  }

  IoLoop loop() {
    return caller.exchange().loop();
  }

  String subject(String operation) {
    return api.subject(operation + '.' + name);
  }

  CompletableFuture<JsonObject> call(String subject, Map<String, ?> body, Duration timeout) {
    return caller
        .askJetStream(subject, new JsonOut().tree(body).bytes(), timeout)
        .thenApply(reply -> ApiErrors.read(reply.payload()));
  }

  /** What the stream's leader says of it; empty if the user may not ask. */
  CompletableFuture<Optional<JsonObject>> info(Map<String, ?> request, Duration timeout) {
    String subject = subject("STREAM.INFO");
    return caller
        .mayPublish(subject)
        .thenCompose(
            may ->
                may
                    ? call(subject, request, timeout).thenApply(info -> Optional.of(ofLeader(info)))
                    : CompletableFuture.completedFuture(Optional.empty()));
  }

  static JsonObject ofLeader(JsonObject info) {
    if (Leadership.isLeaderless(info)) {
      throw new Problem(503, "the stream has no leader");
    }
    return info;
  }

  /**
   * Asks for the info of a stream or consumer on which a guarantee depends. If the user may not,
   * the server asks; a failure then gives nothing, since it would reveal which streams exist.
   */
  CompletableFuture<Optional<JsonObject>> inspect(String subject, Map<String, ?> request) {
    return caller
        .mayPublish(subject)
        .thenCompose(
            may ->
                may
                    ? call(subject, request, TIMEOUT).thenApply(Optional::of)
                    : orNothing(callAsServer(subject, request).thenApply(Optional::of)));
  }

  CompletableFuture<Optional<JsonObject>> inspect(Map<String, ?> request) {
    return inspect(subject("STREAM.INFO"), request);
  }

  /**
   * For what the user's permissions must not decide, and the user is not shown. A get gives no
   * data.
   */
  CompletableFuture<JsonObject> callAsServer(String subject, Map<String, ?> body) {
    ApiPrefix named = api.isLocal() ? ApiPrefix.ofDomain(all.domainOf(caller.account(), "")) : api;
    return all.ask(
            caller.account(),
            named.text() + subject.substring(api.text().length()),
            body,
            Stored::withoutData)
        .whenCompleteAsync((response, failure) -> {}, loop());
  }

  static <T> CompletableFuture<Optional<T>> orNothing(CompletableFuture<Optional<T>> asked) {
    return Stages.recover(
        asked,
        problem -> {
          LOG.debug(
              "An HTTP request goes on without an answer of JetStream: {}",
              Quoted.of(problem.detail()));
          return CompletableFuture.completedFuture(Optional.empty());
        });
  }

  /** Gives the PubAck; nothing for a message that waits for the commit of its atomic batch. */
  public CompletableFuture<Optional<PubAck>> post(String subject, Headers headers, byte[] payload) {
    return new Publication(this, Publication.Scope.ANYWHERE, subject, headers, payload).store();
  }

  CompletableFuture<PubAck> store(
      Publication.Scope scope, String subject, Headers headers, byte[] payload) {
    return new Publication(this, scope, subject, headers, payload)
        .store()
        .thenApply(Optional::orElseThrow);
  }

  /**
   * The PubAck of an earlier write with an ID, if the duplicate window has one. A stream checks the
   * expected sequence before the ID, so it refuses the retry of a conditional write. It checks a
   * rollup after the ID, so a message with an invalid one asks for the ID and is never stored.
   */
  CompletableFuture<Optional<PubAck>> findOriginal(
      Publication.Scope scope, String subject, String id) {
    if (id.isEmpty()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    Headers probe = Headers.NONE.plus(MESSAGE_ID, id).plus("Nats-Rollup", "no");
    return Stages.recover(
        store(scope, subject, probe, new byte[0])
            .thenApply(ack -> Optional.of(ack).filter(PubAck::isDuplicate)),
        problem ->
            problem.fate() == Problem.Fate.REFUSED && !problem.isTemporary()
                ? CompletableFuture.completedFuture(Optional.empty())
                : CompletableFuture.failedFuture(problem));
  }

  CompletableFuture<Void> pause() {
    caller.exchange().checkNotAborted();
    return Stages.after(loop(), RETRY_DELAY).thenRun(caller.exchange()::checkNotAborted);
  }

  /** Fails only if JetStream denies the stream. Gives its info, if that is to be had soon. */
  CompletableFuture<Optional<JsonObject>> checkExists() {
    return Stages.recover(
        info(Map.of(), SHORT_TIMEOUT),
        problem -> {
          if (problem.errorCode() != 0 && !problem.isTemporary()) {
            throw problem;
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
                      .askJetStream(direct, new byte[0], mayAsk ? SHORT_TIMEOUT : TIMEOUT)
                      .thenApply(StreamClient::ofDirectGet),
                  problem -> {
                    if (!problem.isTemporary()) {
                      throw problem;
                    }
                    return mayAsk
                        ? lastByApi(subject)
                        : checkExists()
                            .thenCompose(exists -> CompletableFuture.failedFuture(problem));
                  });
            })
        .thenCompose(found -> found);
  }

  /** For a write, which a replica or mirror that lags must not mislead. */
  CompletableFuture<Optional<Stored>> lastOfLeader(String subject) {
    return caller
        .mayPublish(subject("STREAM.MSG.GET"))
        .thenCompose(
            may ->
                may
                    ? Stages.recover(
                        lastByApi(subject),
                        problem ->
                            problem.fate() == Problem.Fate.NO_RESPONDERS
                                ? last(subject)
                                : CompletableFuture.failedFuture(problem))
                    : last(subject));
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
        new Stored(Long.parseLong(sequence), times.get(times.size() - 1), relabel(reply, stored)));
  }

  /** Replaces the headers of a reply, in place if they fit, because its payload may be large. */
  private static Message relabel(Message reply, Headers headers) {
    byte[] block = headers.bytes();
    if (block.length > reply.headerLength()) {
      return headers.applyTo(reply);
    }
    System.arraycopy(block, 0, reply.buffer(), reply.headerOffset(), block.length);
    return reply.headers(reply.headerOffset(), block.length);
  }

  private CompletableFuture<Optional<Stored>> lastByApi(String subject) {
    byte[] body = new JsonOut().tree(Map.of("last_by_subj", subject)).bytes();
    return orAbsent(
        caller
            .askJetStream(subject("STREAM.MSG.GET"), body, TIMEOUT)
            .thenApply(reply -> Stored.in(reply, ApiErrors::read)));
  }

  /** What a {@code STREAM.MSG.GET} has found. */
  static CompletableFuture<Optional<Stored>> messageOf(CompletableFuture<JsonObject> get) {
    return orAbsent(get.thenApply(Stored::in));
  }

  private static CompletableFuture<Optional<Stored>> orAbsent(CompletableFuture<Stored> get) {
    return Stages.recover(
        get.thenApply(Optional::of),
        problem ->
            problem.errorCode() == ApiError.NO_MESSAGE
                ? CompletableFuture.completedFuture(Optional.empty())
                : CompletableFuture.failedFuture(problem));
  }
}
