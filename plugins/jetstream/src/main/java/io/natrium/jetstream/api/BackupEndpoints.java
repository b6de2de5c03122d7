package io.natrium.jetstream.api;

import io.natrium.jetstream.backup.RestoreSession;
import io.natrium.jetstream.backup.StreamBackup;
import io.natrium.jetstream.backup.StreamRestore;
import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.ConsumerRules;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.StreamConfigJson;
import io.natrium.jetstream.config.StreamRules;
import io.natrium.jetstream.consumer.ConsumerInfo;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.jetstream.stream.StreamInfo;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.subject.Subjects;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Requests to back a stream up over the network, and to restore it. Thread: any. */
final class BackupEndpoints {

  private static final Logger LOG = LoggerFactory.getLogger(BackupEndpoints.class);
  private static final String CREATED = "io.nats.jetstream.api.v1.stream_create_response";

  private final StreamInfoJson json;
  private final Function<ApiCall, StreamRules> rules;
  private final Executor executor;

  /** Bytes of backups that may wait to be restored. */
  private final Semaphore room =
      new Semaphore((int) Math.min(256 << 20, Runtime.getRuntime().maxMemory() / 8));

  /**
   * Makes the endpoints.
   *
   * @param executor runs backups, which block
   */
  BackupEndpoints(StreamInfoJson json, Function<ApiCall, StreamRules> rules, Executor executor) {
    this.json = json;
    this.rules = rules;
    this.executor = executor;
  }

  List<Endpoint> all() {
    return List.of(
        Endpoint.request("STREAM.SNAPSHOT", 1, "stream_snapshot", this::backup),
        Endpoint.request("STREAM.RESTORE", 1, "stream_restore", this::restore));
  }

  private static String id() {
    return UUID.randomUUID().toString().replace("-", "");
  }

  /** What a request for a backup says. */
  private record Wanted(StreamBackup.Order order, boolean noConsumers) {}

  private CompletionStage<Consumer<JsonOut>> backup(ApiCall call) {
    call.requireBody();
    StreamEndpoints.config(call);
    Wanted wanted =
        call.read(
            fields -> {
              fields.flag("jsck"); // what is read is always checked
              return new Wanted(
                  new StreamBackup.Order(
                      fields.text("deliver_subject"),
                      fields.number("chunk_size"),
                      fields.number("window_size")),
                  fields.flag("no_consumers"));
            });
    String to = wanted.order().deliverSubject();
    ErrorCode.SNAPSHOT_DELIVER_SUBJECT_INVALID.when(
        !Subjects.isValidLiteral(to) || ConsumerRules.isReserved(to));
    AccountStreams streams = call.served().streams();
    CompletionStage<List<ConsumerInfo>> consumers =
        wanted.noConsumers()
            ? CompletableFuture.completedStage(List.of())
            : call.served().consumers().list(call.stream());
    return consumers.thenCombine(
        streams.info(call.stream()),
        (all, info) -> {
          byte[] state = state(info, all.size());
          StreamBackup backup =
              new StreamBackup(streams, call.stream(), state, all, info.state().lastSeq());
          call.extras().afterwards(() -> executor.execute(() -> send(call, backup, wanted)));
          return out -> {
            StreamConfigJson.write(info.config(), out.name("config"));
            StreamInfoJson.state(info.state(), StreamInfoJson.Details.NONE, out);
          };
        });
  }

  /** The state as the archive has it, with the consumers that are in it. */
  private static byte[] state(StreamInfo info, int consumers) {
    StreamInfo.State state = info.state();
    JsonOut out = new JsonOut().beginObject();
    out.name("messages").value(state.messages()).name("bytes").value(state.bytes());
    out.name("first_seq").value(state.firstSeq());
    out.name("first_ts").value(StreamInfoJson.time(state.firstTime()));
    out.name("last_seq").value(state.lastSeq());
    out.name("last_ts").value(StreamInfoJson.time(state.lastTime()));
    return out.name("consumer_count").value(consumers).endObject().bytes();
  }

  private static void send(ApiCall call, StreamBackup backup, Wanted wanted) {
    tell(call, "SNAPSHOT_CREATE", "snapshot_create", "");
    String answers = "$JS.SNAPSHOT.ACK." + call.stream() + '.' + id();
    String problem = backup.send(call.account().client(), wanted.order(), answers);
    if (!problem.isEmpty()) {
      LOG.warn("The backup of stream {} failed: {}", call.stream(), problem);
    }
    tell(call, "SNAPSHOT_COMPLETE", "snapshot_complete", problem);
  }

  private static void tell(ApiCall call, String event, String type, String problem) {
    call.advisories()
        .tell(
            "STREAM." + event + '.' + call.stream(),
            type,
            out -> out.name("stream").value(call.stream()).optional("error", problem));
  }

  /** The configuration that a request for a restore names. */
  static StreamConfig wanted(ApiCall call) {
    call.requireBody();
    StreamConfig wanted =
        call.read(
            fields -> {
              fields.has("state"); // the backup says it again
              return fields.object("config").map(StreamConfigJson::read).orElseThrow();
            });
    if (wanted.name().isEmpty()) {
      wanted = wanted.toBuilder().name(call.stream()).build();
    }
    ErrorCode.STREAM_MISMATCH.when(!wanted.name().equals(call.stream()));
    return wanted;
  }

  private CompletionStage<Consumer<JsonOut>> restore(ApiCall call) {
    StreamConfig wanted = wanted(call);
    AccountStreams streams = call.served().streams();
    ErrorCode.STREAM_NAME_EXISTS_RESTORE_FAILED.when(streams.config(call.stream()).isPresent());
    StreamConfig config = rules.apply(call).create(wanted.toBuilder().sealed(false).build(), false);
    ConsumerRules consumers =
        new ConsumerRules(call.options().limits(), call.served().limits(), config);
    StreamRestore restore =
        new StreamRestore(
            streams, call.served().consumers(), config, each -> consumers.check(each, false));
    String subject = "$JS.SNAPSHOT.RESTORE." + call.stream() + '.' + id();
    RestoreSession session = new RestoreSession(call.account().client(), subject, room, restore);
    tell(call, "RESTORE_CREATE", "restore_create", "");
    executor.execute(
        () ->
            session.run(
                () -> begin(call, config),
                () -> call.served().streams().delete(call.stream()).exceptionally(gone -> null),
                () -> end(call, config),
                (info, problem) -> answer(call, info, problem)));
    return CompletableFuture.completedStage(out -> out.name("deliver_subject").value(subject));
  }

  /** Creates the stream so that nobody publishes to it yet, and what it has stays as it is. */
  private static void begin(ApiCall call, StreamConfig config) {
    StreamConfig closed =
        config.toBuilder()
            .subjects(List.of())
            .mirror(Optional.empty())
            .sources(List.of())
            .subjectTransform(Optional.empty())
            .republish(Optional.empty())
            .build();
    AccountStreams streams = call.served().streams();
    call.inTurn(
            () -> {
              // Others may have come since the request, and their stream must not be touched.
              ErrorCode.STREAM_NAME_EXISTS_RESTORE_FAILED.when(
                  streams.config(call.stream()).isPresent());
              return streams.create(closed);
            })
        .toCompletableFuture()
        .join();
  }

  private StreamInfo end(ApiCall call, StreamConfig config) {
    return call.inTurn(
            () -> {
              rules.apply(call).requireFree(config); // others may have come meanwhile
              return call.served().streams().update(config);
            })
        .toCompletableFuture()
        .join();
  }

  /** The answer to the last chunk. */
  private byte[] answer(ApiCall call, StreamInfo info, Throwable problem) {
    JsonOut out = new JsonOut().beginObject().name("type").value(CREATED);
    String why = "";
    if (problem == null) {
      json.in(call.account().name()).write(info, out);
    } else {
      why = String.valueOf(problem.getMessage());
      LOG.warn("Stream {} was not restored: {}", call.stream(), why);
      ApiError error =
          problem instanceof ApiException rejection
              ? rejection.error()
              : ErrorCode.STREAM_RESTORE_FAILED.with(why);
      error.write(out.name("error"));
    }
    tell(call, "RESTORE_COMPLETE", "restore_complete", why);
    return out.endObject().bytes();
  }
}
