package io.natrium.jetstream.api;

import static java.util.concurrent.CompletableFuture.completedStage;

import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.ConsumerConfigJson;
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

  /**
   * Needs a requester without a limit. A backup has all messages. What is restored or adopted
   * brings consumers and schedules that nobody has checked.
   */
  READS_ALL(
      "STREAM.SNAPSHOT",
      "STREAM.RESTORE",
      "ORPHAN.ADOPT",
      "STANDBY.CHECK",
      "STANDBY.PRUNE",
      "STANDBY.CHECKSUMS",
      "STANDBY.CONSUMERS",
      "STANDBY.SOURCES"),

  DEFINES_STREAM("STREAM.CREATE", "STREAM.UPDATE"),
  LISTS_SUBJECTS("STREAM.INFO"),
  GETS_MESSAGE("STREAM.MSG.GET"),
  DEFINES_CONSUMER("CONSUMER.CREATE", "CONSUMER.DURABLE.CREATE"),

  /** The info of a consumer may name the key that it waits for. */
  USES_CONSUMER(
      "CONSUMER.INFO", "CONSUMER.RESET", "CONSUMER.PAUSE", "CONSUMER.UNPIN", "CONSUMER.DELETE"),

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
    return this == READS_ALL || this == DEFINES_STREAM || this == DEFINES_CONSUMER;
  }

  /** An endpoint without a rule is closed to a requester with a limit. */
  static ReadRule of(Endpoint endpoint) {
    return Arrays.stream(values())
        .filter(rule -> rule.paths.contains(endpoint.path()))
        .findFirst()
        .orElse(READS_ALL);
  }

  /** Fails, or throws, if the request must not be carried out. */
  CompletionStage<Void> checkRequest(ApiCall call, Reads reads) {
    try {
      switch (this) {
        case READS_ALL -> throw new ApiException(Reads.refusal(">"));
        case DEFINES_STREAM -> {
          reads.requireToDefine(StreamConfigJson.read(body(call)), call.served().streams());
          stream(call).ifPresent(former -> reads.requireToDefine(former, call.served().streams()));
        }
        case LISTS_SUBJECTS -> {
          if (call.request().body().strip().startsWith("{")) {
            requireNamed(call, reads, "subjects_filter");
          }
        }
        case GETS_MESSAGE -> requireNamed(call, reads, "last_by_subj", "next_by_subj");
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

  /** Throws if the answer must not be sent. It may show what the request does not name. */
  Reply checkAnswer(ApiCall call, Reads reads, Reply reply) {
    if (this == GETS_MESSAGE) {
      JsonObject message = JsonObject.read(reply.response()).object("message");
      if (!reads.limit().covers(message.text("subject"))) {
        throw Reads.refusal(message.number("seq"));
      }
    } else if (this == LISTS_CONSUMERS) {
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

  private static ConsumerConfig consumer(JsonFields fields) {
    return fields
        .object("config")
        .map(ConsumerConfigJson::read)
        .orElseGet(() -> ConsumerConfig.builder().build());
  }

  private static void requireNamed(ApiCall call, Reads reads, String... fields) {
    Stream.of(fields)
        .map(body(call)::text)
        .filter(subject -> !subject.isEmpty())
        .forEach(subject -> reads.require(VersionGets.subjectsRead(subject)));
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
