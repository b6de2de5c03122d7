package io.natrium.jetstream.api;

import io.natrium.jetstream.advisory.Advisories;
import io.natrium.jetstream.api.StreamInfoJson.Details;
import io.natrium.jetstream.archive.Archiving;
import io.natrium.jetstream.config.ConsumerLimits;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.JsonFields;
import io.natrium.jetstream.config.MqttQueues;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.StreamConfigJson;
import io.natrium.jetstream.config.StreamRules;
import io.natrium.jetstream.index.SubjectListing;
import io.natrium.jetstream.index.SubjectPage;
import io.natrium.jetstream.messages.Preparation;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.jetstream.messages.StreamInfo;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.jetstream.stream.StreamLifecycle.Access;
import io.natrium.spi.json.JsonOut;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** Requests about streams as a whole. Thread: any. */
final class StreamEndpoints {

  /** How many subjects are told at a time. */
  private static final int SUBJECTS = 100_000;

  /** How long a page of subjects may be. It is on the heap several times while it is sent. */
  private final long maxListing;

  private final Listings listings = new Listings();
  private final Executor sorter;
  private final StreamInfoJson json;
  private final JetStreamApi.Hosted hosted;
  private final Archiving archiving;
  private final ErasureEndpoints erasures;
  private final Optional<ToLongFunction<Storage>> reserved;

  StreamEndpoints(
      StreamInfoJson json,
      Optional<ToLongFunction<Storage>> reserved,
      JetStreamApi.Hosted hosted,
      ErasureEndpoints erasures,
      Executor sorter,
      long maxListing) {
    this.erasures = erasures;
    this.sorter = sorter;
    this.maxListing = maxListing;
    this.hosted = hosted;
    archiving = hosted.archiving();
    this.json = json;
    this.reserved = reserved;
  }

  List<Endpoint> all() {
    return List.of(
        Endpoint.request("STREAM.CREATE", 1, "stream_create", this::create),
        Endpoint.request("STREAM.UPDATE", 1, "stream_update", this::update),
        Endpoint.request("STREAM.DELETE", 1, "stream_delete", StreamEndpoints::delete),
        Endpoint.request("STREAM.PURGE", 1, "stream_purge", this::purge),
        Endpoint.request("STREAM.ARCHIVE.TAKEOVER", 1, "stream_archive_takeover", this::takeOver),
        Endpoint.info("STREAM.NAMES", 0, "stream_names", StreamEndpoints::names),
        Endpoint.info("STREAM.LIST", 0, "stream_list", this::list),
        Endpoint.info("STREAM.INFO", 1, "stream_info", this::info));
  }

  /** What a request wants a stream to be, and whether it wants to be told of every change. */
  record Wanted(StreamConfig config, boolean pedantic) {

    static Wanted read(JsonFields fields) {
      return new Wanted(StreamConfigJson.read(fields), fields.flag("pedantic"));
    }

    void checkArchive(ApiCall call, Archiving archiving) {
      archiving.check(call.account().name(), call.served().streams().config(call.stream()), config);
    }

    static Wanted forCreation(ApiCall call) {
      Wanted wanted = call.read(Wanted::read);
      ErrorCode.STREAM_MISMATCH.when(!wanted.config().name().equals(call.stream()));
      ErrorCode.STREAM_NAME_CONTAINS_PATH_SEPARATORS.when(
          call.stream().contains("/") || call.stream().contains("\\"));
      return wanted;
    }
  }

  /** What the account of a request may have. */
  StreamRules rules(ApiCall call) {
    return new StreamRules(
        call.options().limits(),
        call.served().limits(),
        call.account().changes().beside(call.served().streams().as(Access.SERVER)),
        reserved);
  }

  private CompletionStage<Consumer<JsonOut>> create(ApiCall call) {
    Wanted wanted = Wanted.forCreation(call);
    wanted.checkArchive(call, archiving);
    return call.account()
        .changes()
        .addCreation(
            call.stream(),
            () -> rules(call).create(wanted.config(), wanted.pedantic()),
            config -> create(call, config))
        .thenApply(
            info -> {
              if (info.isNew()) {
                tell(call.advisories(), "CREATED", "create", call.stream());
              }
              return out -> {
                json.write(info, out);
                out.name("did_create").value(true);
              };
            });
  }

  /** The server itself creates the streams of MQTT, so they go on behind lost ones. */
  private CompletionStage<StreamInfo> create(ApiCall call, StreamConfig config) {
    AccountStreams streams = call.served().streams();
    if (!config.name().startsWith(MqttQueues.STREAM_PREFIX)
        || streams.config(config.name()).isPresent()) {
      return streams.create(config);
    }
    StreamConfig first = hosted.succeeding(call.account().name(), config);
    return first.equals(config)
        ? streams.create(config)
        : streams.create(first).thenCompose(info -> streams.update(config).thenApply(same -> info));
  }

  private CompletionStage<Consumer<JsonOut>> takeOver(ApiCall call) {
    call.requireNoBody();
    return archiving
        .takeOver(call.account().name(), config(call).name())
        .thenApply(
            missing -> out -> out.name("success").value(true).optional("missing_objects", missing));
  }

  private CompletionStage<Consumer<JsonOut>> update(ApiCall call) {
    Wanted wanted = call.read(Wanted::read);
    wanted.checkArchive(call, archiving);
    AccountStreams streams = call.served().streams();
    return call.inTurn(
            () -> {
              ErrorCode.STREAM_NOT_FOUND.when(isBeingRestored(call));
              StreamConfig changed =
                  rules(call).update(call.stream(), wanted.config(), wanted.pedantic());
              ConsumerLimits limits = changed.consumerLimits();
              return ConsumerLimitCheck.isNeeded(config(call), limits)
                  ? ConsumerLimitCheck.run(call.served().consumers(), call.stream(), limits)
                      .thenCompose(passed -> streams.update(changed))
                  : streams.update(changed);
            })
        .thenApply(
            info -> {
              tell(call.advisories(), "UPDATED", "modify", call.stream());
              return out -> json.write(info, out);
            });
  }

  private static boolean isBeingRestored(ApiCall call) {
    AccountStreams streams = call.served().streams();
    return streams.config(call.stream()).isEmpty()
        && streams.as(Access.SERVER).config(call.stream()).isPresent();
  }

  private static CompletionStage<Consumer<JsonOut>> delete(ApiCall call) {
    call.requireNoBody();
    return call.inTurn(() -> call.served().streams().delete(call.stream()))
        .thenApply(
            deleted -> {
              tell(call.advisories(), "DELETED", "delete", call.stream());
              return out -> out.name("success").value(true);
            });
  }

  static void tell(Advisories advisories, String event, String action, String stream) {
    advisories.tell(
        "STREAM." + event + '.' + stream,
        "stream_action",
        out -> out.name("stream").value(stream).name("action").value(action));
  }

  /** The configuration of the stream that a request names. */
  static StreamConfig config(ApiCall call) {
    return call.served()
        .streams()
        .config(call.stream())
        .orElseThrow(ErrorCode.STREAM_NOT_FOUND::exception);
  }

  private CompletionStage<Consumer<JsonOut>> purge(ApiCall call) {
    record Request(AccountStreams.Purge purge, String erasure) {}
    Request request =
        call.readOptional(
            fields ->
                new Request(
                    new AccountStreams.Purge(
                        fields.text("filter"), fields.unsigned("seq"), fields.unsigned("keep")),
                    fields.text("erasure")));
    AccountStreams.Purge purge = request.purge();
    if (!request.erasure().isEmpty()) {
      return erasures.confirm(call, purge, request.erasure());
    }
    ErrorCode.BAD_REQUEST.when(purge.before() > 0 && purge.keep() > 0);
    config(call).requirePurgeable();
    return call.served()
        .streams()
        .purge(call.stream(), purge)
        .thenApply(purged -> out -> out.name("success").value(true).name("purged").value(purged));
  }

  static Page<String> page(ApiCall call, int limit) {
    return call.readOptional(
        fields -> {
          String subject = fields.text("subject");
          int offset = Page.offset(fields);
          AccountStreams streams = call.served().streams();
          return Page.of(
              subject.isEmpty() ? streams.names() : streams.namesOverlapping(subject),
              offset,
              limit);
        });
  }

  static CompletionStage<Consumer<JsonOut>> names(ApiCall call) {
    Page<String> page = page(call, Page.NAMES);
    return CompletableFuture.completedStage(
        out -> {
          page.write(out);
          out.name("streams").values(page.elements());
        });
  }

  private CompletionStage<Consumer<JsonOut>> list(ApiCall call) {
    Page<String> page = page(call, Page.DESCRIPTIONS);
    AccountStreams streams = call.served().streams();
    List<CompletableFuture<StreamInfo>> infos = new ArrayList<>();
    Map<String, String> offline = new TreeMap<>();
    for (String name : page.elements()) {
      offline.put(name, streams.offline(name));
      // One that has been deleted meanwhile is left out.
      infos.add(streams.info(name).exceptionally(gone -> null).toCompletableFuture());
    }
    offline.values().removeIf(String::isEmpty);
    return CompletableFuture.allOf(infos.toArray(CompletableFuture[]::new))
        .thenApply(
            ready ->
                out -> {
                  page.write(out);
                  out.name("streams").beginArray();
                  for (CompletableFuture<StreamInfo> info : infos) {
                    if (info.join() != null) {
                      json.writeElement(info.join(), out);
                    }
                  }
                  out.endArray();
                  Page.writeOffline(offline, out);
                });
  }

  /** What a request wants to know of a stream. */
  private record Question(int offset, boolean deleted, String subjects, String search, int limit) {

    static Question read(JsonFields fields) {
      int limit = fields.integer("subjects_limit");
      return new Question(
          Page.offset(fields),
          fields.flag("deleted_details"),
          fields.text("subjects_filter"),
          fields.text("subjects_search"),
          limit > 0 ? Math.min(limit, SUBJECTS) : SUBJECTS);
    }

    boolean isSimple() {
      return !deleted && subjects.isEmpty();
    }

    /** Takes a snapshot on the shard. Another thread sorts it. */
    Supplier<SubjectPage> page(StoredMessages messages, long maxListing) {
      if (subjects.isEmpty()) {
        return () -> SubjectPage.EMPTY;
      }
      SubjectListing listing = messages.subjects(subjects);
      return () -> {
        if (!search.isEmpty()) {
          // What the filter spells out, such as the name of a bucket, would match every subject.
          int shared = subjects.endsWith(".>") ? subjects.split("[*>]", 2)[0].length() : 0;
          listing.retainContaining(search, shared);
        }
        return SubjectPage.of(listing, offset, limit, maxListing);
      };
    }
  }

  private CompletionStage<Consumer<JsonOut>> info(ApiCall call) {
    Question question = call.readOptional(Question::read);
    return question.isSimple()
        ? info(call, question)
        : listings.inTurn(call.account().listings(), () -> info(call, question));
  }

  private CompletionStage<Consumer<JsonOut>> info(ApiCall call, Question question) {
    DeletedDetails deleted = new DeletedDetails((int) Math.min(1_000_000, maxListing / Long.BYTES));
    return call.served()
        .streams()
        .info(
            call.stream(),
            question.deleted() ? deleted : Preparation.NONE,
            (info, messages) ->
                CompletableFuture.supplyAsync(
                        question.page(messages, maxListing),
                        question.subjects().isEmpty() ? Runnable::run : sorter)
                    .thenApply(page -> answer(call, info, page, deleted.sequences())))
        .thenCompose(Function.identity());
  }

  private Consumer<JsonOut> answer(
      ApiCall call, StreamInfo info, SubjectPage page, long[] deleted) {
    return out -> {
      new Page<>(page.total(), page.offset(), page.limit(), List.of()).write(out);
      StreamInfoJson own = json.in(call.account().name());
      own.write(info, new Details(page, deleted), out);
      own.alternates(call, out);
      own.symptoms(call, info, out);
    };
  }
}
