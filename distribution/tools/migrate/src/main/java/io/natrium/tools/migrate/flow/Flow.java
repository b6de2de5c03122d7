package io.natrium.tools.migrate.flow;

import static java.util.Objects.requireNonNull;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.subject.Subjects;
import io.natrium.tools.migrate.api.ConsumerInfo;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.api.Workers;
import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.state.Configs;
import io.natrium.tools.migrate.state.StreamRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The streams of a switch as a graph. A source can catch up later, but what is republished or
 * imported is lost if its receiver is closed. So each stream gets a stage at which it closes, after
 * all its senders have run dry. Immutable.
 */
public final class Flow {
  /**
   * The first stage after the decision. The removal of a source cannot be undone, so outside
   * sources run until then.
   */
  public static final int DECIDED = 1 << 30;

  /** The moved stream that a source names. Without proof, only the names are the same. */
  public record Link(StreamRef reader, JsonObject source, StreamRef upstream, boolean isProven) {}

  private final Map<StreamRef, StreamRecord> records;
  private final List<Migration> accounts;
  private final boolean hasImporters;
  private final Map<StreamRef, List<Link>> byReader;
  private final Map<StreamRef, List<Link>> byUpstream;
  private final Map<StreamRef, List<StreamRef>> receivers = new HashMap<>();
  private final Map<StreamRef, List<StreamRef>> loops = new HashMap<>();
  private final Map<StreamRef, Integer> closes = new HashMap<>();
  private final Map<StreamRef, Integer> dries = new HashMap<>();

  /**
   * Takes records with configurations, ordered by account and name. It may ask the origin which
   * stream an external source means.
   */
  public Flow(Map<StreamRef, StreamRecord> records) {
    this.records = new LinkedHashMap<>(records);
    accounts = streams().stream().map(StreamRef::migration).distinct().toList();
    hasImporters =
        accounts.size() > 1 && records.values().stream().anyMatch(StreamRecord::isImporter);
    List<Link> links =
        Workers.map(streams(), this::resolve).stream().flatMap(List::stream).toList();
    byReader = links.stream().collect(Collectors.groupingBy(Link::reader));
    byUpstream = links.stream().collect(Collectors.groupingBy(Link::upstream));
    findReceivers();
    assignStages();
  }

  /** Whether one stream republishes to subjects of another one. */
  public static boolean republishes(JsonObject sender, JsonObject receiver) {
    if (!sender.has("republish") || !Configs.takesPublishes(receiver)) {
      return false;
    }
    String destination =
        sender
            .object("republish")
            .text("dest")
            .replaceFirst("(?i)\\{\\{\\s*(split|slice).*", ">") // these make any number of tokens
            .replaceAll("\\{\\{[^}]*}}|(?<![^.])\\$\\d+(?![^.])", "*");
    return receiver.texts("subjects").stream()
        .anyMatch(each -> Subjects.overlap(destination, each));
  }

  private List<Link> resolve(StreamRef reader) {
    return Workers.map(StreamInfo.upstreams(config(reader)), source -> resolve(reader, source))
        .stream()
        .flatMap(List::stream)
        .toList();
  }

  private List<Link> resolve(StreamRef reader, JsonObject source) {
    StreamRef local = new StreamRef(reader.migration(), source.text("name"));
    if (!source.has("external")) {
      return records.containsKey(local)
          ? List.of(new Link(reader, source, local, true))
          : List.of();
    }
    List<StreamRef> named =
        accounts.stream()
            .map(each -> new StreamRef(each, local.name()))
            .filter(each -> records.containsKey(each) && !each.equals(reader))
            .toList();
    Optional<StreamInfo> answer =
        named.isEmpty() ? Optional.empty() : reader.migration().origin().upstream(source);
    return named.stream()
        .filter(
            each ->
                answer
                    .map(info -> info.created().equals(record(each).created()))
                    .orElse(!each.equals(local)))
        .map(each -> new Link(reader, source, each, answer.isPresent()))
        .toList();
  }

  private void findReceivers() {
    for (StreamRef sender : records.keySet()) {
      if (!config(sender).has("republish")) {
        continue;
      }
      for (StreamRef each : records.keySet()) {
        if ((each.migration().equals(sender.migration())
                || (hasImporters && record(each).isImporter()))
            && !each.equals(sender)
            && republishes(config(sender), config(each))) {
          boolean isLoop = reachable(List.of(each), this::downstream).contains(sender);
          (isLoop ? loops : receivers).computeIfAbsent(sender, any -> new ArrayList<>()).add(each);
        }
      }
    }
  }

  private List<StreamRef> downstream(StreamRef stream) {
    return Stream.concat(
            receivers(stream).stream(),
            readers(stream).stream().filter(Link::isProven).map(Link::reader))
        .toList();
  }

  private static Set<StreamRef> reachable(
      List<StreamRef> from, Function<StreamRef, List<StreamRef>> edges) {
    Set<StreamRef> found = new HashSet<>();
    Deque<StreamRef> next = new ArrayDeque<>(from);
    while (!next.isEmpty()) {
      StreamRef each = next.remove();
      if (found.add(each)) {
        next.addAll(edges.apply(each));
      }
    }
    return found;
  }

  private void assignStages() {
    for (StreamRef each : records.keySet()) {
      if (!config(each).flag("sealed") && !outsideSources(each).isEmpty()) {
        dryAt(each, DECIDED);
      }
    }
    int first = 0;
    for (List<StreamRef> tier : tiers().values()) {
      for (StreamRef each : tier) {
        closeAt(each, Configs.takesPublishes(config(each)) ? first : 0);
      }
      for (StreamRef each : reachable(tier, this::downstream)) {
        first = Math.max(first, 1 + sendsUntil(each));
      }
    }
  }

  private void closeAt(StreamRef stream, int stage) {
    closes.merge(stream, stage, Math::max);
    dryAt(stream, stage);
  }

  private void dryAt(StreamRef stream, int stage) {
    if (stage > dries.getOrDefault(stream, -1)) {
      dries.put(stream, stage);
      receivers(stream).forEach(each -> closeAt(each, stage + 1));
      downstream(stream).forEach(each -> dryAt(each, stage));
    }
  }

  /** A client cannot see imports, so they are taken to lead from each tier to the later ones. */
  private NavigableMap<Integer, List<StreamRef>> tiers() {
    return records.keySet().stream()
        .collect(Collectors.groupingBy(this::tierOf, TreeMap::new, Collectors.toList()));
  }

  /** What an importer republishes may be exported again, so the others close after it. */
  private int tierOf(StreamRef stream) {
    int account = accounts.indexOf(stream.migration());
    if (!hasImporters) {
      return account;
    }
    if (!record(stream).isImporter()) {
      return -1;
    }
    boolean sends =
        reachable(List.of(stream), this::downstream).stream()
            .anyMatch(each -> config(each).has("republish"));
    return sends ? account : accounts.size() + account;
  }

  private StreamRecord record(StreamRef stream) {
    return requireNonNull(records.get(stream));
  }

  /** By account and name. */
  public List<StreamRef> streams() {
    return List.copyOf(records.keySet());
  }

  public JsonObject config(StreamRef stream) {
    return record(stream).config();
  }

  /** The stage at which it loses its subjects. */
  public int closesAt(StreamRef stream) {
    return closes.getOrDefault(stream, 0);
  }

  /** The stage after which nothing enters it, not even through a source. */
  public int driesAt(StreamRef stream) {
    return dries.getOrDefault(stream, 0);
  }

  /** The last stage in which another account could import what it stores. */
  public int sendsUntil(StreamRef stream) {
    return config(stream).has("republish") ? driesAt(stream) : closesAt(stream);
  }

  /** Whether messages may enter it until after the decision. */
  public boolean hasTail(StreamRef stream) {
    return driesAt(stream) >= DECIDED;
  }

  /** The streams that it republishes to, and that close after it. */
  public List<StreamRef> receivers(StreamRef sender) {
    return receivers.getOrDefault(sender, List.of());
  }

  /** The streams that it republishes to, and that cannot close after it, because they feed it. */
  public List<StreamRef> loops(StreamRef sender) {
    return loops.getOrDefault(sender, List.of());
  }

  public List<Link> readers(StreamRef upstream) {
    return byUpstream.getOrDefault(upstream, List.of());
  }

  public List<Link> links(StreamRef reader, JsonObject source) {
    return byReader.getOrDefault(reader, List.of()).stream()
        .filter(each -> each.source().equals(source))
        .toList();
  }

  /** The stream of a mirror or source, if that is known to move too. */
  public Optional<StreamRef> upstream(StreamRef reader, JsonObject source) {
    return links(reader, source).stream().filter(Link::isProven).map(Link::upstream).findFirst();
  }

  /** Whether it mirrors an outside stream, also through other mirrors. No fence stops that. */
  public boolean isOutsideMirror(StreamRef stream) {
    return reachable(List.of(stream), this::mirrored).stream()
        .anyMatch(each -> config(each).has("mirror") && mirrored(each).isEmpty());
  }

  private List<StreamRef> mirrored(StreamRef stream) {
    return links(stream, config(stream).object("mirror")).stream().map(Link::upstream).toList();
  }

  /** The sources that do not run dry, and are removed after the decision. */
  public List<JsonObject> outsideSources(StreamRef reader) {
    // With another retention, the removal would drop what the mirror holds for the source.
    Predicate<StreamRef> keepsFlowing =
        each -> isOutsideMirror(each) && config(each).text("retention").equals("limits");
    return config(reader).objects("sources").stream()
        .filter(each -> upstream(reader, each).map(keepsFlowing::test).orElse(true))
        .toList();
  }

  /**
   * The sources that must have their consumers before an interest stream takes a publish. One with
   * a consumer of the user's has it already.
   */
  public List<Link> interested(StreamRef upstream) {
    return config(upstream).text("retention").equals("interest")
        ? readers(upstream).stream().filter(each -> !each.source().has("consumer")).toList()
        : List.of();
  }

  /**
   * Whether a consumer belongs to a moved stream, which creates it again at the target. A leaf node
   * may have a stream of the same name.
   */
  public boolean feedsMoved(StreamRef upstream, ConsumerInfo consumer) {
    JsonObject metadata = consumer.config().object("metadata");
    String domain = metadata.text("_nats.src.domain", metadata.text("_nats.mirror.domain"));
    String account = metadata.text("_nats.src.acc", metadata.text("_nats.mirror.acc"));
    return readers(upstream).stream()
        .map(Link::reader)
        .filter(reader -> reader.name().equals(consumer.copyingStream()))
        .map(reader -> reader.migration().origin())
        .anyMatch(
            origin ->
                domain.equals(origin.request("INFO", Map.of()).text("domain"))
                    && account.equals(origin.user().text("account", account)));
  }

  /** Whether the operator has named the streams that store imported subjects. */
  public boolean hasImporters() {
    return hasImporters;
  }

  /** Its mirrors and sources run behind a fence, so their receivers count like its own. */
  private List<StreamRef> opensAfter(StreamRef stream) {
    Stream<StreamRef> fed =
        reachable(List.of(stream), this::downstream).stream()
            .flatMap(each -> receivers(each).stream());
    return Stream.concat(fed, interested(stream).stream().map(Link::reader)).toList();
  }

  /** Groups that open one after the other, receivers first. */
  public List<List<StreamRef>> openingOrder() {
    List<List<StreamRef>> order = new ArrayList<>();
    for (List<StreamRef> tier : tiers().descendingMap().values()) {
      Set<StreamRef> closed = reachable(tier, this::opensAfter);
      order.forEach(group -> group.forEach(closed::remove));
      while (!closed.isEmpty()) {
        List<StreamRef> ready =
            closed.stream()
                .filter(each -> opensAfter(each).stream().noneMatch(closed::contains))
                .toList();
        List<StreamRef> next =
            ready.isEmpty() ? List.copyOf(closed) : ready; // a cycle has no first
        order.add(next);
        next.forEach(closed::remove);
      }
    }
    return order;
  }
}
