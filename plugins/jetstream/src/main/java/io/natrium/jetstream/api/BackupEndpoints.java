package io.natrium.jetstream.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.backup.BackupWorkers;
import io.natrium.jetstream.backup.RestoreSession;
import io.natrium.jetstream.backup.StreamBackup;
import io.natrium.jetstream.backup.StreamRestore;
import io.natrium.jetstream.blocks.PartLimit;
import io.natrium.jetstream.config.AccountLimits;
import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.ArchivePolicy;
import io.natrium.jetstream.config.ConsumerRules;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.StreamConfigJson;
import io.natrium.jetstream.config.StreamRules;
import io.natrium.jetstream.consumer.state.ConsumerSnapshot;
import io.natrium.jetstream.heap.CountedHeap;
import io.natrium.jetstream.messages.StreamInfo;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.jetstream.stream.StreamLifecycle.Access;
import io.natrium.jetstream.time.WallClock;
import io.natrium.shared.log.FailureText;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.subject.Subjects;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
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
  private final BackupWorkers workers;
  private final RestoredStreams restores;

  /** Bytes of backups that may wait to be restored. */
  private final HeapMeter room;

  private final PartLimit parts;
  private final ChangeAudit changes;

  BackupEndpoints(
      StreamInfoJson json,
      Function<ApiCall, StreamRules> rules,
      BackupWorkers workers,
      MemoryBudget memory,
      ChangeAudit changes) {
    this.changes = changes;
    room = CountedHeap.RESTORES.meter(memory);
    parts = PartLimit.forHeap(memory.total());
    this.json = json;
    this.rules = rules;
    this.workers = workers;
    restores = new RestoredStreams(workers.threads());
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
                      fields.number("window_size"),
                      call.options().tarBackups()),
                  fields.flag("no_consumers"));
            });
    String to = wanted.order().deliverSubject();
    ErrorCode.SNAPSHOT_DELIVER_SUBJECT_INVALID.when(
        !Subjects.isValidLiteral(to) || ConsumerRules.isReserved(to));
    AccountStreams streams = call.served().streams();
    CompletionStage<List<ConsumerSnapshot>> consumers =
        wanted.noConsumers()
            ? CompletableFuture.completedStage(List.of())
            : call.served().consumers().snapshots(call.stream());
    return consumers.thenCombine(
        streams.info(call.stream()),
        (all, info) -> {
          byte[] state = state(info, all.size());
          StreamBackup backup =
              new StreamBackup(
                  streams, info, begun -> state(begun, all.size()), all, workers.folder());
          call.extras().afterwards(() -> workers.run(() -> send(call, backup, state, wanted)));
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

  private static void send(ApiCall call, StreamBackup backup, byte[] state, Wanted wanted) {
    Instant start = WallClock.instant();
    tell(call, "snapshot_create", out -> out.name("state").raw(new String(state, UTF_8)));
    String answers = "$JS.SNAPSHOT.ACK." + call.stream() + '.' + id();
    String problem = backup.send(call.account().client(), wanted.order(), answers);
    if (!problem.isEmpty()) {
      LOG.warn("The backup of stream {} failed: {}", call.stream(), problem);
    }
    tell(call, "snapshot_complete", out -> since(start, out).optional("error", problem));
  }

  private static JsonOut since(Instant start, JsonOut out) {
    return out.name("start")
        .value(start.toString())
        .name("end")
        .value(WallClock.instant().toString());
  }

  private static void tell(ApiCall call, String type, Consumer<JsonOut> fields) {
    String client = call.request().header(ApiRequest.WHO_ASKS);
    call.advisories()
        .tell(
            "STREAM." + type.toUpperCase(Locale.ROOT) + '.' + call.stream(),
            type,
            out -> {
              fields.accept(out.name("stream").value(call.stream()));
              out.name("client").raw(client == null ? "null" : client);
            });
  }

  /** The configuration that a request for a restore names. */
  static StreamConfig wanted(ApiCall call) {
    call.requireBody();
    StreamConfig wanted =
        call.read(
            fields -> {
              fields.has("state"); // the backup says it again
              return fields
                  .object("config")
                  .map(StreamConfigJson::read)
                  .orElseThrow(ErrorCode.BAD_REQUEST::exception);
            });
    if (wanted.name().isEmpty()) {
      wanted = wanted.toBuilder().name(call.stream()).build();
    }
    ErrorCode.STREAM_MISMATCH.when(!wanted.name().equals(call.stream()));
    return wanted;
  }

  private CompletionStage<Consumer<JsonOut>> restore(ApiCall call) {
    StreamConfig wanted = wanted(call);
    RestoredStreams.requireFreeName(call);
    StreamConfig config = rules.apply(call).restore(wanted.withoutSeal());
    ConsumerRules consumers =
        new ConsumerRules(call.options().limits(), call.served().limits(), config);
    StreamRestore restore =
        new StreamRestore(
            RestoredStreams.streams(call),
            call.served().consumers().as(Access.SERVER),
            config,
            consumers::restore,
            bounds(call, config));
    String subject = "$JS.SNAPSHOT.RESTORE." + call.stream() + '.' + id();
    RestoreSession session = new RestoreSession(call.account().client(), subject, room, restore);
    StreamConfig restored = wanted.sealed() ? config.withSeal() : config;
    Instant start = WallClock.instant();
    tell(call, "restore_create", out -> {});
    CompletableFuture<StreamInfo> created = restores.create(call, config);
    workers.run(
        () ->
            session.run(
                created::join,
                () -> restores.discard(call),
                () -> restores.open(call, restored, rules.apply(call)),
                (info, problem) -> {
                  if (problem == null) {
                    StreamEndpoints.tell(call.advisories(), "CREATED", "create", call.stream());
                  }
                  tell(
                      call,
                      "restore_complete",
                      out -> since(start, out).name("bytes").value(session.received()));
                  changes.restoreEnded(call, problem == null);
                  return answer(call, info, problem);
                }));
    return created.thenApply(info -> out -> out.name("deliver_subject").value(subject));
  }

  private StreamRestore.Bounds bounds(ApiCall call, StreamConfig config) {
    AccountLimits limits =
        call.served()
            .limits()
            .tier(config.numReplicas())
            .orElseThrow(ErrorCode.NO_LIMITS::exception);
    long bytes =
        ArchivePolicy.of(config).isPresent()
            ? Long.MAX_VALUE
            : least(limits.max(config.storage()), call.options().limits().max(config.storage()));

    // the blocks of a tar also have deleted messages
    long spooled = 2 * Math.min(bytes, Long.MAX_VALUE / 4) + (16 << 20);
    return new StreamRestore.Bounds(workers.folder(), spooled, parts);
  }

  /** The lower of two limits, of which only positive ones count. */
  private static long least(long one, long other) {
    return Math.min(one > 0 ? one : Long.MAX_VALUE, other > 0 ? other : Long.MAX_VALUE);
  }

  /** The answer to the last chunk. */
  private byte[] answer(ApiCall call, StreamInfo info, Throwable problem) {
    JsonOut out = new JsonOut().beginObject().name("type").value(CREATED);

    if (problem == null) {
      json.in(call.account().name()).write(info, out);
    } else {
      String why = FailureText.of(problem);
      LOG.warn("Stream {} was not restored: {}", call.stream(), problem.getMessage());
      ApiError error =
          problem instanceof ApiException rejection
              ? rejection.error()
              : ErrorCode.STREAM_RESTORE_FAILED.with(why);
      error.write(out.name("error"));
    }

    return out.endObject().bytes();
  }
}
