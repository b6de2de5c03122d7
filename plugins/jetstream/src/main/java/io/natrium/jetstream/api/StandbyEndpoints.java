package io.natrium.jetstream.api;

import io.natrium.jetstream.cluster.JetStreamCluster;
import io.natrium.jetstream.config.ArchivePolicy;
import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.ConsumerRules;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.JsonFields;
import io.natrium.jetstream.config.Standby;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.StreamConfigJson;
import io.natrium.jetstream.config.StreamRules;
import io.natrium.jetstream.config.StreamSource;
import io.natrium.jetstream.consumer.AccountConsumers;
import io.natrium.jetstream.consumer.state.ConsumerSnapshot;
import io.natrium.jetstream.source.HostedSources;
import io.natrium.jetstream.stream.CopyingStream;
import io.natrium.spi.json.JsonOut;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;

/** The requests of {@code natrium migrate}, apart from its batches of messages. Thread: any. */
@NullMarked
record StandbyEndpoints(Function<ApiCall, StreamRules> rules, Optional<JetStreamCluster> cluster) {
  /** The request that needs no stream, and so no leader. */
  static final String CHECK = "standby_check";

  private static final int MAX_RANGES = 4096;
  private static final int MAX_CONSUMERS = 256;
  private static final Consumer<JsonOut> SUCCESS = out -> out.name("success").value(true);

  List<Endpoint> all() {
    return List.of(
        Endpoint.request("STANDBY.CHECK", 1, CHECK, this::check),
        Endpoint.request("STANDBY.PRUNE", 1, "standby_prune", StandbyEndpoints::prune),
        Endpoint.request("STANDBY.CHECKSUMS", 1, "standby_checksums", StandbyEndpoints::checksums),
        Endpoint.request("STANDBY.CONSUMERS", 1, "standby_consumers", StandbyEndpoints::consumers),
        Endpoint.request("STANDBY.SOURCES", 1, "standby_sources", StandbyEndpoints::sources));
  }

  /** Says whether a stream and its consumers would be accepted, and changes nothing. */
  private CompletionStage<Consumer<JsonOut>> check(ApiCall call) {
    record Request(
        StreamConfig stream, long bytes, List<ConsumerSnapshot> consumers, boolean isPlaced) {}
    Request request =
        call.read(
            fields ->
                new Request(
                    StreamConfigJson.read(config(fields)),
                    fields.unsigned("bytes"),
                    entries(fields).stream().map(StandbyConsumer::part).toList(),
                    fields.flag("place")));
    StreamConfig stream = rules.apply(call).replace(request.stream());
    long room = room(call, stream);
    ErrorCode.STREAM_FAILED.when(
        request.bytes() > room,
        "its " + request.bytes() + " bytes exceed the storage limit of " + room);
    checked(call, stream, request.consumers());
    return request.isPlaced() && cluster.isPresent()
        ? cluster.get().checkPlacement(call.streamId(), stream).thenApply(servers -> SUCCESS)
        : CompletableFuture.completedStage(SUCCESS);
  }

  /** The most that one stream could hold. The servers of a cluster may differ in their limits. */
  private static long room(ApiCall call, StreamConfig stream) {
    long ofAccount =
        call.served()
            .limits()
            .tier(stream.numReplicas())
            .map(tier -> tier.max(stream.storage()))
            .orElse(-1L);
    long ofServer =
        call.options().cluster().isClustered() ? -1 : call.options().limits().max(stream.storage());
    return ArchivePolicy.of(stream).isPresent()
        ? Long.MAX_VALUE
        : LongStream.of(ofAccount, ofServer).filter(max -> max >= 0).min().orElse(Long.MAX_VALUE);
  }

  private static JsonFields config(JsonFields fields) {
    return fields.object("config").orElseThrow(ErrorCode.BAD_REQUEST::exception);
  }

  private static CompletionStage<Consumer<JsonOut>> prune(ApiCall call) {
    record Request(String origin, String ranges) {}
    Request request =
        call.read(fields -> new Request(fields.text("origin"), fields.text("ranges")));
    return call.served()
        .streams()
        .prune(call.stream(), request.origin(), ranges(request.ranges()))
        .thenApply(removed -> out -> out.name("removed").value(removed));
  }

  /** Reads ranges such as {@code 1-5,9-9}. */
  private static long[] ranges(String text) {
    String[] numbers = text.split("[-,]", 2 * MAX_RANGES);
    ErrorCode.BAD_REQUEST.when(numbers.length % 2 != 0);
    long[] ranges = new long[numbers.length];
    for (int i = 0; i < ranges.length; i++) {
      try {
        ranges[i] = Long.parseLong(numbers[i]);
      } catch (NumberFormatException invalid) {
        throw ErrorCode.BAD_REQUEST.exception();
      }
      ErrorCode.BAD_REQUEST.when(ranges[i] < (i == 0 ? 1 : ranges[i - 1]));
    }
    return ranges;
  }

  private static CompletionStage<Consumer<JsonOut>> checksums(ApiCall call) {
    ChecksumPage page = new ChecksumPage(call.read(fields -> fields.unsigned("seq")));
    return call.served()
        .streams()
        .read(call.stream(), page, messages -> page.entries())
        .thenApply(
            all -> out -> out.name("entries").value(Base64.getEncoder().encodeToString(all)));
  }

  private static CompletionStage<Consumer<JsonOut>> consumers(ApiCall call) {
    record Request(String origin, List<StandbyConsumer> consumers, List<String> removed) {}
    Request request =
        call.read(
            fields -> new Request(fields.text("origin"), entries(fields), fields.texts("remove")));
    ErrorCode.BAD_REQUEST.when(request.removed().size() > MAX_CONSUMERS);
    StreamConfig stream = StreamEndpoints.config(call);
    AccountConsumers consumers = call.served().consumers();
    Function<List<ConsumerSnapshot>, CompletionStage<Void>> replace =
        present -> {
          List<ConsumerSnapshot> wanted =
              checked(
                  call,
                  stream,
                  request.consumers().stream().map(each -> each.joined(present)).toList());
          requireRoom(call, stream, present, request.removed(), wanted);
          return consumers.replace(call.stream(), request.origin(), request.removed(), wanted);
        };
    // New ones come in turn and together with the others, so that many requests cannot pass
    // max_consumers. A standby moves the others on in each pass, which must not queue for the disk.
    return consumers
        .snapshots(call.stream())
        .thenCompose(
            present ->
                addsNone(present, request.consumers())
                    ? replace.apply(present)
                    : call.inTurn(() -> consumers.snapshots(call.stream()).thenCompose(replace)))
        .thenApply(stored -> SUCCESS);
  }

  private static boolean addsNone(List<ConsumerSnapshot> present, List<StandbyConsumer> wanted) {
    Set<String> names = new HashSet<>();
    present.forEach(each -> names.add(each.config().name()));
    return wanted.stream().allMatch(each -> names.contains(each.part().config().name()));
  }

  private static void requireRoom(
      ApiCall call,
      StreamConfig stream,
      List<ConsumerSnapshot> present,
      List<String> removed,
      List<ConsumerSnapshot> wanted) {
    Map<String, ConsumerConfig> all = new HashMap<>();
    present.forEach(each -> all.put(each.config().name(), each.config()));
    removed.forEach(all::remove);
    wanted.forEach(each -> all.put(each.config().name(), each.config()));
    consumerRules(call, stream).requireRoom(List.copyOf(all.values()));
  }

  private static ConsumerRules consumerRules(ApiCall call, StreamConfig stream) {
    return new ConsumerRules(call.options().limits(), call.served().limits(), stream);
  }

  private static List<ConsumerSnapshot> checked(
      ApiCall call, StreamConfig stream, List<ConsumerSnapshot> consumers) {
    List<ConsumerConfig> configs =
        consumerRules(call, stream)
            .restore(consumers.stream().map(ConsumerSnapshot::config).toList());
    return IntStream.range(0, configs.size())
        .mapToObj(i -> consumers.get(i).with(configs.get(i)))
        .toList();
  }

  private static List<StandbyConsumer> entries(JsonFields fields) {
    List<JsonFields> all = fields.objects("consumers");
    ErrorCode.BAD_REQUEST.when(all.size() > MAX_CONSUMERS);
    return all.stream().map(StandbyConsumer::read).toList();
  }

  /**
   * Where a source goes on.
   *
   * @param isExact false if the stream's messages may show a later position
   */
  private record Position(long sequence, boolean isExact) {
    static Position read(JsonFields fields) {
      return new Position(fields.unsigned("seq"), fields.flag("exact"));
    }
  }

  private static CompletionStage<Consumer<JsonOut>> sources(ApiCall call) {
    record Request(String origin, List<Position> positions) {}
    Request request =
        call.read(
            fields ->
                new Request(
                    fields.text("origin"),
                    fields.objects("sources").stream().map(Position::read).toList()));
    long[] resumed = new long[request.positions().size()];
    return call.served()
        .streams()
        .copy(
            call.stream(), stream -> resume(stream, request.origin(), request.positions(), resumed))
        .thenApply(
            stored ->
                SUCCESS.andThen(
                    out -> {
                      out.name("sources").beginArray();
                      for (long sequence : resumed) {
                        out.beginObject().name("seq").value(sequence).endObject();
                      }
                      out.endArray();
                    }));
  }

  private static void resume(
      CopyingStream stream, String origin, List<Position> positions, long[] resumed) {
    Standby.requireCopyOf(origin, stream.config());
    List<StreamSource> sources = stream.config().sources();
    ErrorCode.BAD_REQUEST.when(sources.size() != positions.size());
    for (int i = 0; i < sources.size(); i++) {
      String name = HostedSources.nameOf(sources.get(i));
      long known = positions.get(i).isExact() ? 0 : stream.position(name).sequence();
      resumed[i] = Math.max(known, positions.get(i).sequence());
      stream.resumeAfter(name, resumed[i]);
    }
    stream.inherit(created(origin));
  }

  /** The time that names an origin, in ns since 1970; 0 if it has another kind of name. */
  private static long created(String origin) {
    try {
      return Math.max(0, ChronoUnit.NANOS.between(Instant.EPOCH, Instant.parse(origin)));
    } catch (DateTimeException | ArithmeticException notATime) {
      return 0;
    }
  }
}
