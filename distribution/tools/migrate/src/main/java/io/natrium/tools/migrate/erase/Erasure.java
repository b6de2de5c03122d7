package io.natrium.tools.migrate.erase;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.subject.Subjects;
import io.natrium.tools.migrate.api.ConsumerInfo;
import io.natrium.tools.migrate.api.Listing;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.api.Workers;
import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.copy.Report;
import io.natrium.tools.migrate.erase.SubjectFlow.Target;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** One erasure in all streams of an account: its plan, and then its run. Owner: the main thread. */
final class Erasure {
  private static final int ID_BYTES = 16;
  private static final String HMAC = "HmacSHA256";

  /** Each MQTT publish with QoS 2 has been there for a moment, under another subject. */
  private static final String MQTT_QOS2 = "$MQTT_qos2in";

  private static final Pattern OF_BUCKET = Pattern.compile("\\$(O|KV)\\.([\\w-]+)\\.");

  private final ErasureApi api;
  private final List<String> filters;
  private final Report report;
  private final Receipt receipt = new Receipt();
  private final String key;
  private final String id;
  private final List<Target> targets = new ArrayList<>();

  private boolean hasErasedAgain;

  // By stream; the workers of the plan fill these.
  private final Map<String, Long> counts = new ConcurrentHashMap<>();
  private final Map<String, String> unchecked = new ConcurrentHashMap<>();
  private final Map<String, Listing<ConsumerInfo>> consumers = new ConcurrentHashMap<>();

  Erasure(ErasureApi api, List<String> filters, Report report) {
    this.api = api;
    this.filters = filters;
    this.report = report;
    byte[] random = new byte[ID_BYTES];
    new SecureRandom().nextBytes(random);
    key = HexFormat.of().formatHex(random);
    id = hash(key, filters);
  }

  private static String hash(String key, List<String> filters) {
    try {
      Mac mac = Mac.getInstance(HMAC);
      mac.init(new SecretKeySpec(key.getBytes(UTF_8), HMAC));
      return HexFormat.of()
          .formatHex(mac.doFinal(String.join(" ", filters).getBytes(UTF_8)), 0, ID_BYTES);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("Every JDK has " + HMAC, e);
    }
  }

  /** Finds and prints what it will erase; false if there is no such stream. */
  boolean plan(boolean takesAllStreams) {
    Listing<StreamInfo> streams = ErasureApi.afterElections(() -> Listing.ofStreams(api.server()));
    Workers.each(streams.found().values(), this::survey);
    Map<String, JsonObject> configs = new TreeMap<>();
    streams.found().forEach((name, info) -> configs.put(name, info.config()));
    requireBuckets(configs, streams.silent());
    Set<String> holding = new HashSet<>(configs.keySet());
    holding.removeIf(
        name -> !takesAllStreams && !name.equals(MQTT_QOS2) && counts.getOrDefault(name, 0L) == 0);

    Map<String, String> erased = new TreeMap<>();
    Map<String, String> skipped = new TreeMap<>();
    streams.silent().forEach(name -> skipped.put(name, "it is offline or has no leader"));
    for (Target target : new SubjectFlow(configs, deadLetters(), holding, filters).targets()) {
      String name = target.stream();
      Optional<String> obstacle = obstacle(target, requireNonNull(streams.found().get(name)));
      unchecked.remove(name);
      obstacle.ifPresentOrElse(
          reason -> skipped.put(name, reason),
          () -> {
            targets.add(target);
            erased.put(name, describe(target));
            gap(target).ifPresent(reason -> skipped.put(name, reason));
          });
      noteConsumers(target);
    }
    unchecked.forEach(
        (name, why) -> receipt.unreached(name + ", whose subjects are others, since " + why));
    skipped.forEach(receipt::skipped);
    Receipt.section(report, "To erase, with all that these streams have removed before:", erased);
    Receipt.section(report, "To skip:", skipped);
    noteLeftAlone(
        streams.found().values().stream()
            .filter(each -> !erased.containsKey(each.name()) && !skipped.containsKey(each.name()))
            .toList());
    List<String> taken =
        configs.values().stream().flatMap(config -> config.texts("subjects").stream()).toList();
    if (erased.isEmpty() && skipped.isEmpty()) {
      report.say("No stream takes or has these subjects.");
    } else {
      filters.stream()
          .filter(filter -> taken.stream().noneMatch(subject -> Subjects.overlap(subject, filter)))
          .forEach(
              filter ->
                  report.say("No stream takes publishes on " + filter + "; check its spelling."));
    }
    return !targets.isEmpty();
  }

  /** Refuses a filter for a bucket that no stream is or copies, since that is a typo. */
  private void requireBuckets(Map<String, JsonObject> configs, Collection<String> silent) {
    Set<String> known = new HashSet<>(silent);
    known.addAll(configs.keySet());
    configs
        .values()
        .forEach(
            config ->
                StreamInfo.upstreams(config).forEach(origin -> known.add(origin.text("name"))));
    for (String filter : filters) {
      Matcher bucket = OF_BUCKET.matcher(filter);
      if (bucket.lookingAt()
          && !known.contains((bucket.group(1).equals("O") ? "OBJ_" : "KV_") + bucket.group(2))) {
        throw new MigrationException("nothing was erased: there is no bucket " + bucket.group(2));
      }
    }
  }

  /** A stream may have removed such messages when it had other subjects, or got dead letters. */
  private void noteLeftAlone(List<StreamInfo> others) {
    long removing = others.stream().filter(each -> each.last() > each.messages()).count();
    if (removing > 0) {
      receipt.unreached(
          "the removed messages of "
              + Report.count(removing, "other stream")
              + ", in case of former subjects or dead letters; --all-streams erases them");
    }
  }

  private void survey(StreamInfo stream) {
    String name = stream.name();
    count(name, SubjectFlow.given(name, filters));
    try {
      consumers.put(
          name,
          ErasureApi.afterElections(
              () -> Listing.ofConsumers(api.server(), api.server().stream(name))));
    } catch (MigrationException e) {
      consumers.remove(name); // gap reports it, if the stream is concerned
    }
  }

  private void count(String stream, List<String> itsFilters) {
    try {
      counts.put(stream, api.count(stream, itsFilters, id));
    } catch (MigrationException e) {
      unchecked.put(stream, e.reason());
    }
  }

  private Map<String, Set<String>> deadLetters() {
    Map<String, Set<String>> senders = new TreeMap<>();
    consumers.forEach(
        (stream, listing) ->
            listing.found().values().stream()
                .map(each -> each.config().object("metadata").text("natrium.dead_letter"))
                .filter(name -> !name.isEmpty())
                .forEach(
                    name -> senders.computeIfAbsent(name, any -> new HashSet<>()).add(stream)));
    return senders;
  }

  private Optional<String> obstacle(Target target, StreamInfo stream) {
    String name = target.stream();
    if (stream.config().flag("sealed")) {
      return Optional.of("it is sealed");
    } else if (stream.config().flag("deny_purge")) {
      return Optional.of("it has deny_purge");
    } else if (!stream.copyOf().isEmpty()) {
      return Optional.of("it is on standby; erase at its origin");
    }
    if (!target.filters().equals(SubjectFlow.given(name, filters))) {
      count(name, target.filters());
    }
    return Optional.ofNullable(unchecked.get(name));
  }

  /** Why the erasure of a stream may leave messages behind. */
  private Optional<String> gap(Target target) {
    Listing<ConsumerInfo> known = consumers.get(target.stream());
    if (target.isAmbiguous()) {
      return Optional.of(
          "in part: a transform mixes these messages with others; erase them by their subjects there");
    }
    return known == null || !known.silent().isEmpty()
        ? Optional.of("in part: its consumers cannot be listed, so dead letters may be left")
        : Optional.empty();
  }

  private void noteConsumers(Target target) {
    Listing<ConsumerInfo> known = consumers.get(target.stream());
    long naming =
        known == null
            ? 0
            : known.found().values().stream().filter(each -> namesErased(each, target)).count();
    if (naming > 0) {
      receipt.unreached(
          "the filters of " + Report.count(naming, "consumer") + " of " + target.stream());
    }
  }

  private static boolean namesErased(ConsumerInfo consumer, Target target) {
    return consumer.filters().stream()
        .anyMatch(own -> target.filters().stream().anyMatch(each -> Subjects.covers(each, own)));
  }

  private String describe(Target target) {
    List<String> renamed = new ArrayList<>(target.filters());
    renamed.removeAll(filters);
    return messages(counts.getOrDefault(target.stream(), ErasureApi.UNKNOWN))
        + (renamed.isEmpty() ? "" : ", with " + String.join(" ", renamed));
  }

  private static String messages(long count) {
    return count == ErasureApi.UNKNOWN ? "its matching messages" : Report.count(count, "message");
  }

  /** Erases what was planned, prints the receipt, and returns the exit status. */
  int run() {
    List<Target> erased = targets.stream().filter(target -> erase(target, 0)).toList();
    api.await(receipt);
    erased.forEach(this::eraseLateCopies);
    if (hasErasedAgain) {
      api.await(receipt);
    }
    if (!targets.isEmpty()) {
      report.say("");
      report.say("Erasure " + id + " at " + Instant.now().truncatedTo(ChronoUnit.SECONDS));
      report.say("Only this receipt has the key of that hash: " + key);
    }
    return receipt.print(report);
  }

  /** An interrupted attempt may have removed some of the messages that the plan has counted. */
  private boolean erase(Target target, long earlier) {
    String name = target.stream();
    try {
      long removed = earlier + api.erase(name, target.filters(), id);
      receipt.erased(name, messages(counts.merge(name, removed, Math::max)));
      return true;
    } catch (MigrationException e) {
      receipt.skipped(name, e.reason());
      return false;
    }
  }

  /** A copy may have been on its way while both of its streams were purged. */
  private void eraseLateCopies(Target target) {
    String name = target.stream();
    try {
      long late = api.count(name, target.filters(), id);
      if (late != 0 && target.isCopy()) {
        hasErasedAgain |= erase(target, counts.getOrDefault(name, 0L));
      } else if (late > 0) {
        receipt.unreached(messages(late) + " that " + name + " has got since the erasure");
      }
    } catch (MigrationException e) {
      receipt.unreached("what " + name + " has got since the erasure, since " + e.reason());
    }
  }
}
