package io.natrium.jetstream.api;

import static java.util.concurrent.CompletableFuture.completedStage;

import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.ConsumerConfigJson;
import io.natrium.jetstream.config.Denials;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.JsonFields;
import io.natrium.jetstream.config.Reads;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.StreamConfigJson;
import io.natrium.jetstream.objects.VersionGets;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * What each endpoint requires of a requester that may read only some subjects. Pulls and direct
 * gets do not pass here; consumers and streams check them. Thread: any.
 */
enum ReadRule {
  /** Shows no message and no stored subject, and sends none anywhere. */
  READS_NOTHING(
      "INFO",
      "STREAM.NAMES",
      "STREAM.LIST",
      "STREAM.DELETE",
      "STREAM.PURGE",
      "STREAM.ERASE.PREPARE",
      "STREAM.ERASE.STATUS",
      "STREAM.ARCHIVE.TAKEOVER",
      "STREAM.MSG.DELETE",
      "STREAM.LEADER.STEPDOWN",
      "STREAM.PEER.REMOVE",
      "STREAM.PEER.EVACUATE",
      "STREAM.CANCEL_MOVE",
      "CONSUMER.NAMES",
      "CONSUMER.LEADER.STEPDOWN",
      "CONSUMER.PEER.REMOVE",
      "CONSUMER.PEER.EVACUATE",
      "META.LEADER.STEPDOWN",
      "META.RESCUE",
      "LOSS.LIST",
      "LOSS.ACCEPT",
      "BALANCE.PLAN",
      "BALANCE.MOVE",
      "SERVER.REMOVE",
      "SERVER.EVACUATE",
      "ORPHAN.LIST",
      "ORPHAN.DELETE",
      "ACCOUNT.PURGE",
      "ACCOUNT.STREAM.MOVE",
      "ACCOUNT.STREAM.CANCEL_MOVE"),

  /** Shows all messages of a stream, or sets up consumers that nobody has checked. */
  READS_ALL("STREAM.SNAPSHOT", "STANDBY.CHECKSUMS", "STANDBY.CONSUMERS", "STANDBY.SOURCES"),

  /** What is restored brings consumers and schedules that nobody has checked. */
  RESTORES("STREAM.RESTORE"),

  /** Takes a stream or its messages over as they are. Deny rules hold when they are read. */
  ADOPTS("ORPHAN.ADOPT", "STANDBY.CHECK", "STANDBY.PRUNE", "STANDBY.ERASE"),

  DEFINES_STREAM("STREAM.CREATE", "STREAM.UPDATE"),
  LISTS_SUBJECTS("STREAM.INFO"),
  GETS_MESSAGE("STREAM.MSG.GET"),
  DEFINES_CONSUMER("CONSUMER.CREATE", "CONSUMER.DURABLE.CREATE"),

  /** The info of a consumer may name the key that it waits for. */
  USES_CONSUMER(
      "CONSUMER.INFO",
      "CONSUMER.RESET",
      "CONSUMER.PAUSE",
      "CONSUMER.UNPIN",
      "CONSUMER.RESEND",
      "CONSUMER.DELETE"),

  LISTS_CONSUMERS("CONSUMER.LIST");

  @SuppressWarnings("ImmutableEnumChecker") // made by List.of
  private final List<String> paths;

  ReadRule(String... paths) {
    this.paths = List.of(paths);
  }

  List<String> paths() {
    return paths;
  }

  /** Whether a request can send messages elsewhere than in its answer. */
  boolean redirects() {
    return switch (this) {
      case READS_ALL, RESTORES, ADOPTS, DEFINES_STREAM, DEFINES_CONSUMER -> true;
      default -> false;
    };
  }

  /** An endpoint without a rule is closed to a requester with a limit. */
  static ReadRule of(Endpoint endpoint) {
    return Arrays.stream(values())
        .filter(rule -> rule.paths.contains(endpoint.path()))
        .findFirst()
        .orElse(READS_ALL);
  }

  /** Fails, or throws, if the request must not be carried out. */
  CompletionStage<Void> checkRequest(ApiCall call, Reads reads, Responder cluster) {
    // Both kinds of limit hold, or a client could replace its deny rules with an allow list.
    CompletionStage<Void> allowed =
        reads.limit().isDenyOnly() ? completedStage(null) : checkAllowed(call, reads);
    return reads
        .limit()
        .denyOnlyPart()
        .map(denies -> new DenyCheck(call, new Denials(denies), cluster))
        .map(check -> allowed.thenCompose(passed -> checkDenied(call, check)))
        .orElse(allowed);
  }

  private CompletionStage<Void> checkAllowed(ApiCall call, Reads reads) {
    try {
      switch (this) {
        case READS_ALL, RESTORES, ADOPTS -> throw new ApiException(Reads.refusal(">"));
        case DEFINES_STREAM -> {
          reads.requireToDefine(StreamConfigJson.read(body(call)), call.served().streams());
          stream(call).ifPresent(former -> reads.requireToDefine(former, call.served().streams()));
        }
        case LISTS_SUBJECTS, GETS_MESSAGE -> reads.require(named(call));
        case DEFINES_CONSUMER -> {
          ConsumerConfig wanted = consumer(body(call));
          reads.requireToDefine(wanted, StreamEndpoints.config(call));
          return requireConsumer(
              call, reads, call.names().size() > 1 ? call.consumer() : wanted.name());
        }
        case USES_CONSUMER -> {
          return requireConsumer(call, reads, call.consumer());
        }
        case READS_NOTHING, LISTS_CONSUMERS -> {}
      }
      return completedStage(null);
    } catch (JsonException invalid) {
      throw ErrorCode.INVALID_JSON.exception(invalid.getMessage());
    }
  }

  private CompletionStage<Void> checkDenied(ApiCall call, DenyCheck check) {
    try {
      return switch (this) {
        case READS_ALL ->
            call.names().isEmpty() ? completedStage(null) : check.requireStored(List.of());
        case RESTORES -> check.requireToRestore(BackupEndpoints.wanted(call));
        case DEFINES_STREAM ->
            check.requireToDefine(
                StreamConfigJson.read(body(call)).toBuilder().name(call.stream()).build());
        case LISTS_SUBJECTS ->
            named(call).isEmpty() ? completedStage(null) : check.requireStored(named(call));
        case GETS_MESSAGE ->
            named(call).isEmpty() ? completedStage(null) : check.requireConfigured(named(call));
        case DEFINES_CONSUMER -> check.requireToDefine(consumer(body(call)));
        case READS_NOTHING, ADOPTS, USES_CONSUMER, LISTS_CONSUMERS -> completedStage(null);
      };
    } catch (JsonException invalid) {
      throw ErrorCode.INVALID_JSON.exception(invalid.getMessage());
    }
  }

  /** Throws if the answer must not be sent. It may show what the request does not name. */
  Reply checkAnswer(ApiCall call, Reads reads, Reply reply) {
    if (this == GETS_MESSAGE) {
      JsonObject message = JsonObject.read(reply.response()).object("message");
      if (!reads.allows(message.text("subject"))) {
        throw Reads.refusal(message.number("seq"));
      }
    } else if (this == LISTS_CONSUMERS && !reads.limit().isDenyOnly()) {
      // Clients count the elements of a page to ask for the next one, so none can be left out.
      StreamConfig stream = StreamEndpoints.config(call);
      for (JsonObject info : JsonObject.read(reply.response()).objects("consumers")) {
        reads.require(consumer(new JsonFields(info)), stream);
      }
    }
    return reply;
  }

  private static JsonFields body(ApiCall call) {
    String body = call.request().body();
    return new JsonFields(JsonObject.read(body.isBlank() ? "{}" : body));
  }

  private static Optional<StreamConfig> stream(ApiCall call) {
    return call.served().streams().config(call.stream());
  }

  static ConsumerConfig consumer(JsonFields fields) {
    return fields
        .object("config")
        .map(ConsumerConfigJson::read)
        .orElseGet(() -> ConsumerConfig.builder().build());
  }

  /** The subjects that a get or a listing names. */
  private List<String> named(ApiCall call) {
    if (this == LISTS_SUBJECTS && !call.request().body().strip().startsWith("{")) {
      return List.of();
    }
    return (this == LISTS_SUBJECTS
            ? Stream.of("subjects_filter")
            : Stream.of("last_by_subj", "next_by_subj"))
        .map(body(call)::text)
        .filter(subject -> !subject.isEmpty())
        .flatMap(subject -> VersionGets.subjectsRead(subject).stream())
        .toList();
  }

  /** If there is no such consumer, the endpoint creates it or says so. */
  private static CompletionStage<Void> requireConsumer(ApiCall call, Reads reads, String name) {
    Optional<StreamConfig> stream = stream(call);
    if (name.isEmpty() || stream.isEmpty()) {
      return completedStage(null);
    }
    return call.served()
        .consumers()
        .info(call.stream(), name)
        .handle(
            (info, failure) -> {
              if (failure == null) {
                reads.require(info.config(), stream.get());
              } else if (!ErrorCode.CONSUMER_NOT_FOUND.isCauseOf(failure)) {
                throw new CompletionException(ApiError.cause(failure));
              }
              return null;
            });
  }
}
