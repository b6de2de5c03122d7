package io.natrium.jetstream.api;

import static java.util.concurrent.CompletableFuture.completedStage;

import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.Denials;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.Holdings;
import io.natrium.jetstream.config.Holdings.Basis;
import io.natrium.jetstream.config.Holdings.Held;
import io.natrium.jetstream.config.JsonFields;
import io.natrium.jetstream.config.MqttQueues;
import io.natrium.jetstream.config.Reads;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.Preparation;
import io.natrium.jetstream.messages.Query;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.subject.Subjects;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Checks one request of a requester that has only deny rules. Each method throws, or fails its
 * stage, where a rule overlaps what the stream can hold. Thread: any, one at a time.
 */
@NullMarked
final class DenyCheck {

  /** Bounds the requests that one request causes. */
  private static final int MAX_QUESTIONS = 4096;

  private final ApiCall call;
  private final Denials denials;
  private final Responder cluster;
  private final Holdings now;

  /** Begins the check; {@code cluster} answers about streams wherever they are. */
  DenyCheck(ApiCall call, Denials denials, Responder cluster) {
    this.call = call;
    this.cluster = cluster;
    this.denials = denials;
    now = new Holdings(call.served().streams()::config);
  }

  private Optional<StreamConfig> stream() {
    return call.served().streams().config(call.stream());
  }

  /** Requires what filters choose of the stream by its configuration; none choose all. */
  CompletionStage<Void> requireConfigured(List<String> filters) {
    stream().ifPresent(stream -> denials.require(filters, now.of(stream)));
    return completedStage(null);
  }

  /** Requires that too, and what they choose of the messages that it has. */
  CompletionStage<Void> requireStored(List<String> filters) {
    requireConfigured(filters);
    List<String> denied = denials.in(filters);
    if (denied.isEmpty() || stream().isEmpty()) {
      return completedStage(null);
    }
    Search search = new Search(denied);
    return call.served()
        .streams()
        .read(call.stream(), search, messages -> search.isFound)
        .thenAccept(
            isFound ->
                ErrorCode.READ_NOT_PERMITTED.when(isFound, "denied subjects that the stream has"));
  }

  /** Finds out whether a stream has a message on one of some subjects. Owner: the shard. */
  private static final class Search implements Preparation {

    private final List<String> subjects;
    private @Nullable Query<Long> last;
    private boolean isFound;

    Search(List<String> subjects) {
      this.subjects = subjects;
    }

    @Override
    public Lookup advance(StoredMessages messages, Waiter waiter) {
      if (last == null) {
        last = messages.findLast(messages.filter(subjects));
      }
      Lookup found = last.advance(waiter);
      isFound = found == Lookup.FOUND;
      return found;
    }
  }

  /** Requires what a consumer delivers. */
  CompletionStage<Void> requireToDefine(ConsumerConfig consumer) {
    // One denied topic must not end the MQTT sessions of a leaf node. Its deliveries are withheld.
    return call.stream().startsWith(MqttQueues.STREAM_PREFIX)
            && consumer.deliverSubject().startsWith("$MQTT.")
        ? requireConfigured(Reads.filters(consumer))
        : requireStored(Reads.filters(consumer));
  }

  /** Requires all that a restored stream can hold, since nobody checks its consumers. */
  CompletionStage<Void> requireToRestore(StreamConfig wanted) {
    denials.require(List.of(), with(wanted).of(wanted));
    return requireToDefine(wanted);
  }

  /** Requires what a stream copies, and what it gives to a transform or a republish anywhere. */
  CompletionStage<Void> requireToDefine(StreamConfig wanted) {
    Holdings then = with(wanted);
    denials.require(List.of(), then.copiedBy(wanted));
    Set<Held> renamed = new LinkedHashSet<>(then.renamedBy(wanted));
    for (StreamConfig copy : downstream(wanted.name())) {
      Set<Held> before = Set.copyOf(now.renamedBy(copy));
      then.renamedBy(copy).stream().filter(held -> !before.contains(held)).forEach(renamed::add);
    }
    denials.requireFew(renamed.size());
    // Under a new subject, no later check would know a message.
    renamed.stream().filter(held -> held.basis() != Basis.STRAY).forEach(denials::refuse);
    List<Held> strays =
        renamed.stream().flatMap(denials::in).distinct().limit(MAX_QUESTIONS + 1).toList();
    ErrorCode.READ_NOT_PERMITTED.when(strays.size() > MAX_QUESTIONS, "so many streams at once");
    CompletionStage<Void> checked = completedStage(null);
    for (Held stray : strays) {
      checked = checked.thenCompose(passed -> requireAbsent(stray));
    }
    return strays.isEmpty() ? checked : checked.thenCompose(passed -> requireUnfed(strays, wanted));
  }

  private Holdings with(StreamConfig wanted) {
    return new Holdings(name -> config(name, wanted));
  }

  private Optional<StreamConfig> config(String name, StreamConfig wanted) {
    return name.equals(wanted.name()) ? Optional.of(wanted) : call.served().streams().config(name);
  }

  /** The other streams that copy from one, also through further ones. */
  private List<StreamConfig> downstream(String name) {
    Map<String, List<StreamConfig>> copies = new HashMap<>();
    for (StreamConfig each : call.served().streams().configs()) {
      Holdings.origins(each)
          .forEach(from -> copies.computeIfAbsent(from.name(), any -> new ArrayList<>()).add(each));
    }
    List<StreamConfig> found = new ArrayList<>();
    Set<String> seen = new HashSet<>(Set.of(name));
    for (Deque<String> open = new ArrayDeque<>(seen); !open.isEmpty(); ) {
      for (StreamConfig copy : copies.getOrDefault(open.remove(), List.of())) {
        if (seen.add(copy.name())) {
          found.add(copy);
          open.add(copy.name());
        }
      }
    }
    return found;
  }

  private CompletionStage<Void> requireAbsent(Held stray) {
    if (call.served().streams().config(stray.stream()).isEmpty()) {
      return completedStage(null);
    }
    return ask(
            "STREAM.INFO." + stray.stream(),
            Map.of("subjects_filter", stray.subjects(), "offset", 1 << 30))
        .thenAccept(
            info -> {
              if (info.number("total") > 0) {
                denials.refuse(stray);
              }
            });
  }

  /**
   * Requires that no consumer of denied subjects delivers, or sends dead letters, to the strays.
   */
  private CompletionStage<Void> requireUnfed(List<Held> strays, StreamConfig wanted) {
    Map<String, List<Held>> byStream = strays.stream().collect(Collectors.groupingBy(Held::stream));
    CompletionStage<Void> checked = completedStage(null);
    for (StreamConfig other : call.served().streams().configs()) {
      List<Held> denied =
          now.of(other).stream()
              .filter(held -> held.basis() == Basis.CONFIGURED)
              .flatMap(denials::in)
              .toList();
      if (!denied.isEmpty()) {
        checked =
            checked
                .thenCompose(passed -> consumers(other.name(), new ArrayList<>()))
                .thenAccept(
                    all -> all.forEach(each -> requireUnfed(byStream, wanted, each, denied)));
      }
    }
    return checked;
  }

  private void requireUnfed(
      Map<String, List<Held>> strays, StreamConfig wanted, ConsumerConfig by, List<Held> denied) {
    strays.forEach(
        (name, renamed) -> {
          if (config(name, wanted).filter(stream -> feeds(by, stream)).isPresent()) {
            for (Held stray : renamed) {
              denials.require(
                  Reads.filters(by),
                  denied.stream().flatMap(held -> held.within(stray.subjects()).stream()).toList());
            }
          }
        });
  }

  private static boolean feeds(ConsumerConfig consumer, StreamConfig stream) {
    String to = consumer.deliverSubject();
    return consumer.deadLetterStream().equals(stream.name())
        || (!to.isEmpty()
            && Holdings.subjects(stream).stream().anyMatch(own -> Subjects.overlap(own, to)));
  }

  private CompletionStage<List<ConsumerConfig>> consumers(String stream, List<ConsumerConfig> all) {
    return ask("CONSUMER.LIST." + stream, Map.of("offset", all.size()))
        .thenCompose(
            page -> {
              List<JsonObject> infos = page.objects("consumers");
              infos.forEach(info -> all.add(ReadRule.consumer(new JsonFields(info))));
              return infos.isEmpty() || all.size() >= page.number("total")
                  ? completedStage(all)
                  : consumers(stream, all);
            });
  }

  /** Asks without a limit. The answer has no fields if the stream is gone. */
  private CompletionStage<JsonObject> ask(String subject, Map<String, ?> body) {
    return cluster
        .ask(call.account(), subject, body)
        .handle(
            (reply, failure) -> {
              if (failure != null && !ErrorCode.STREAM_NOT_FOUND.isCauseOf(failure)) {
                throw new CompletionException(ApiError.cause(failure));
              }
              return failure == null ? reply : JsonObject.read("{}");
            });
  }
}
