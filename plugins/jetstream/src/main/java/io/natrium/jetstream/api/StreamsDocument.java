package io.natrium.jetstream.api;

import io.natrium.jetstream.api.Symptoms.Kind;
import io.natrium.jetstream.api.Symptoms.Symptom;
import io.natrium.jetstream.cluster.GroupJson;
import io.natrium.jetstream.cluster.StreamCatalog;
import io.natrium.jetstream.config.Standby;
import io.natrium.jetstream.config.StreamConfigJson;
import io.natrium.jetstream.consumer.info.ConsumerInfo;
import io.natrium.jetstream.meta.Assignment;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.time.WallClock;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.BadMonitorRequest;
import io.natrium.spi.monitor.MonitorEndpoint;
import io.natrium.spi.monitor.MonitorRequest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * A page of the streams of all accounts ({@code STREAMZ}), searched and sorted here. In a cluster
 * it names all streams, and has the state of those with a replica here. Thread: any that may wait
 * for the streams.
 *
 * <p>The option {@code once} leaves out what another server reports. {@code causes} leaves out the
 * streams that only lack a server, which {@code unavailable} and {@code degraded} count.
 */
final class StreamsDocument implements MonitorEndpoint {

  private static final int PAGE = 50;
  private static final int MAX_PAGE = 256;
  private static final int CONSUMERS_CHECKED = 1024;
  private static final int CONSUMERS_SHOWN = 5;
  private static final int UNAVAILABLE_SHOWN = 3;
  private static final int MAX_DEAD_LETTER_STREAMS = 32;
  private static final String ATTENTION = "attention";

  private static final Comparator<ListedStream> BY_NAME =
      Comparator.<ListedStream, String>comparing(one -> one.id().name())
          .thenComparing(one -> one.id().account());

  private final ApiAccounts accounts;
  private final Optional<GroupJson> groups;
  private final Optional<StreamCatalog> catalog;
  private final StreamInfoJson streams;
  private final ConsumerInfoJson consumers;

  StreamsDocument(
      ApiAccounts accounts,
      Optional<GroupJson> groups,
      StreamInfoJson streams,
      ConsumerInfoJson consumers) {
    this.accounts = accounts;
    this.groups = groups;
    this.catalog = groups.map(GroupJson::catalog);
    this.streams = streams;
    this.consumers = consumers;
  }

  @Override
  public String name() {
    return "STREAMZ";
  }

  private record Ranked(long rank, ListedStream stream) {}

  @Override
  public void answer(MonitorRequest request, JsonOut out) {
    Instant now = WallClock.instant();
    List<ListedStream> chosen = choose(request);
    int limit = Math.min(MAX_PAGE, request.limit(PAGE));
    out.beginObject().name("now").value(now.toString());
    if (request.text("stream").isEmpty()) {
      list(chosen, request, limit, out);
    } else {
      out.name("total").value(chosen.size()).name("streams").beginArray();
      for (ListedStream one : load(chosen.stream().limit(1).toList(), request.offset(), limit)) {
        String name = request.text("consumer");
        write(
            one,
            named(one, name),
            name.isEmpty() ? consumers : consumers.withActivity(),
            out.beginObject());
        out.endObject();
      }
      out.endArray();
    }
    out.endObject();
  }

  private void list(List<ListedStream> chosen, MonitorRequest request, int limit, JsonOut out) {
    String sort = request.text("sort");
    ToLongFunction<ListedStream> rank = rank(sort);
    List<ListedStream> all =
        switch (sort) {
          case "", "name" -> chosen;
          case "lag" -> load(chosen, 0, CONSUMERS_CHECKED);
          case ATTENTION -> survey(chosen, 0, 0);
          default -> load(chosen, 0, 0);
        };
    List<Ranked> ranked =
        all.stream()
            .map(one -> new Ranked(rank.applyAsLong(one), one))
            .filter(one -> one.rank() > 0 || !sort.equals(ATTENTION))
            .sorted(
                Comparator.comparingLong(Ranked::rank)
                    .reversed()
                    .thenComparing(Ranked::stream, BY_NAME))
            .toList();
    List<Ranked> listed =
        sort.equals(ATTENTION) && request.flag("causes") ? withoutRepeats(ranked) : ranked;
    out.name("known").value(all.size()).name("total").value(listed.size());
    out.name("elsewhere").value(all.stream().filter(one -> one.held().isEmpty()).count());
    if (sort.equals(ATTENTION)) {
      deadLetterStreams(all, out);
      standbys(all, out);
      unavailable(ranked, out);
      out.name("degraded")
          .value(
              all.stream()
                  .filter(
                      one ->
                          is(one, StreamCatalog::missesServer)
                              && !is(one, StreamCatalog::lacksQuorum))
                  .count());
    }
    List<Ranked> page = Page.of(listed, request.offset(), limit).elements();
    List<ListedStream> loaded =
        survey(
            page.stream().map(Ranked::stream).toList(),
            sort.equals(ATTENTION) ? 0 : CONSUMERS_CHECKED,
            CONSUMERS_SHOWN);
    out.name("streams").beginArray();
    for (int i = 0; i < loaded.size(); i++) {
      ListedStream one = loaded.get(i);
      out.beginObject().name("rank").value(page.get(i).rank()).name("lag").value(one.lag());
      out.name("troubled_consumers").value(one.survey().troubled());
      write(one, one.survey().worst(), consumers, out);
      out.endObject();
    }
    out.endArray();
  }

  /**
   * Leaves out the streams that only lack a server, so that they push no other cause off the page.
   */
  private static List<Ranked> withoutRepeats(List<Ranked> ranked) {
    return ranked.stream()
        .filter(one -> one.rank() != Kind.UNAVAILABLE.rank && one.rank() != Kind.MISSES_SERVER.rank)
        .toList();
  }

  private static void unavailable(List<Ranked> ranked, JsonOut out) {
    List<String> names =
        ranked.stream()
            .filter(one -> one.rank() == Kind.UNAVAILABLE.rank)
            .map(one -> one.stream().id().name())
            .toList();
    out.name("unavailable").value(names.size());
    out.name("unavailable_names").values(names.stream().limit(UNAVAILABLE_SHOWN).toList());
  }

  private List<ListedStream> choose(MonitorRequest request) {
    String account = request.text("account");
    String name = request.text("stream");
    String search = request.text("search").toLowerCase(Locale.ROOT);
    boolean bucketsOnly = request.flag("buckets");
    boolean once = request.flag("once");
    Map<String, Boolean> accountMatches = new HashMap<>();
    return (catalog.isPresent() ? inCluster(catalog.get()) : alone())
        .stream()
            .filter(one -> account.isEmpty() || one.id().account().equals(account))
            .filter(one -> name.isEmpty() || one.id().name().equals(name))
            .filter(one -> !bucketsOnly || one.isBucket())
            .filter(
                one ->
                    accountMatches.computeIfAbsent(
                            one.id().account(),
                            id -> accounts.label(id).toLowerCase(Locale.ROOT).contains(search))
                        || one.contains(search))
            .filter(
                one ->
                    !once
                        || catalog.flatMap(all -> one.assignment().map(all::reports)).orElse(true))
            .toList();
  }

  private List<ListedStream> alone() {
    List<ListedStream> all = new ArrayList<>();
    for (ApiAccount account : accounts.all()) {
      Optional<JetStreamAccount> served = accounts.served(account.name());
      served.stream()
          .flatMap(here -> here.streams().configs().stream())
          .forEach(
              config -> {
                StreamId id = new StreamId(account.name(), config.name());
                all.add(new ListedStream(id, config, Optional.empty(), served));
              });
    }
    return all;
  }

  private List<ListedStream> inCluster(StreamCatalog known) {
    Map<StreamId, Optional<JetStreamAccount>> held = new HashMap<>();
    alone().forEach(one -> held.put(one.id(), one.held()));
    List<ListedStream> all = new ArrayList<>();
    for (Assignment stream : known.all()) {
      Optional<JetStreamAccount> here = held.getOrDefault(stream.id(), Optional.empty());
      all.add(new ListedStream(stream.id(), stream.config(), Optional.of(stream), here));
    }
    return all;
  }

  private static List<ListedStream> load(List<ListedStream> some, int offset, int limit) {
    return ask(some, one -> one.load(offset, limit));
  }

  private static List<ListedStream> survey(List<ListedStream> some, int listed, int shown) {
    return ask(some, one -> one.load(0, listed).thenCompose(loaded -> loaded.surveyed(shown)));
  }

  /** Those that do not answer in time stay as they are. */
  private static List<ListedStream> ask(
      List<ListedStream> some, Function<ListedStream, CompletableFuture<ListedStream>> question) {
    List<CompletableFuture<ListedStream>> asked = some.stream().map(question).toList();
    JetStreamDocument.answer(CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new)));
    List<ListedStream> loaded = new ArrayList<>();
    for (int i = 0; i < some.size(); i++) {
      loaded.add(asked.get(i).getNow(some.get(i)));
    }
    return loaded;
  }

  private ToLongFunction<ListedStream> rank(String sort) {
    return switch (sort) {
      case "", "name" -> one -> 0;
      case "bytes" -> one -> one.info().map(info -> info.state().bytes()).orElse(-1L);
      case "messages" -> one -> one.info().map(info -> info.state().messages()).orElse(-1L);
      case "lag" -> ListedStream::lag;
      case ATTENTION -> this::urgency;
      default -> throw new BadMonitorRequest("invalid sorting option: " + sort);
    };
  }

  private long urgency(ListedStream one) {
    long ofConsumers =
        one.survey().troubled() > 0 ? Symptoms.CONSUMER_RANK + one.survey().severity() : 0;
    return Math.max(ofConsumers, symptoms(one, standbyAge(one)).rank());
  }

  private Symptoms symptoms(ListedStream one, Optional<StandbyAge> standby) {
    return Symptoms.of(one.id(), one.info(), groups)
        .and(!one.offline().isEmpty(), new Symptom(Kind.OFFLINE, "", one.offline()))
        .and(standby.filter(StandbyAge::isStale).isPresent(), new Symptom(Kind.STANDBY_STALE));
  }

  /** A replica that has no leader may lack the last record. */
  private Optional<StandbyAge> standbyAge(ListedStream one) {
    return one.held()
        .filter(here -> !is(one, StreamCatalog::isUnavailable))
        .flatMap(here -> StandbyAge.of(here.streams(), one.config()));
  }

  private boolean is(ListedStream one, BiPredicate<StreamCatalog, Assignment> condition) {
    return catalog
        .flatMap(all -> one.assignment().filter(stream -> condition.test(all, stream)))
        .isPresent();
  }

  private boolean leads(ListedStream one) {
    return groups.map(json -> json.leads(one.id())).orElse(true);
  }

  private void standbys(List<ListedStream> all, JsonOut out) {
    out.name("standbys").beginArray();
    int left = PAGE;
    for (ListedStream one : all) {
      Optional<StandbyAge> age = standbyAge(one);
      boolean isUnseen =
          one.id().name().equals(Standby.LEDGER)
              && (one.held().isEmpty() || is(one, StreamCatalog::isUnavailable));
      if ((age.isPresent() || isUnseen) && left-- > 0) {
        out.beginObject().name("account_name").value(accounts.label(one.id().account()));
        age.ifPresent(known -> known.write(out));
        out.endObject();
      }
    }
    out.endArray();
  }

  /** Names those that consumers use, unless they are known to be empty. */
  private static void deadLetterStreams(List<ListedStream> all, JsonOut out) {
    Set<StreamId> used = new LinkedHashSet<>();
    Set<StreamId> empty = new HashSet<>();
    for (ListedStream one : all) {
      one.survey()
          .deadLetterStreams()
          .forEach(name -> used.add(new StreamId(one.id().account(), name)));
      if (one.info().filter(info -> info.state().messages() == 0).isPresent()) {
        empty.add(one.id());
      }
    }
    out.name("dead_letter_streams").beginArray();
    used.stream()
        .filter(id -> !empty.contains(id))
        .limit(MAX_DEAD_LETTER_STREAMS)
        .forEach(id -> out.tree(id.fields()));
    out.endArray();
  }

  /** One consumer, or without a name the page that is loaded. */
  private static List<ConsumerInfo> named(ListedStream one, String consumer) {
    return consumer.isEmpty()
        ? one.consumers()
        : one
            .held()
            .flatMap(
                here ->
                    JetStreamDocument.answer(here.consumers().localInfo(one.id().name(), consumer)))
            .stream()
            .toList();
  }

  private void write(
      ListedStream one, List<ConsumerInfo> shown, ConsumerInfoJson writer, JsonOut out) {
    String account = one.id().account();
    out.name("account").value(account).name("account_name").value(accounts.label(account));
    out.name("name").value(one.id().name()).name("leads").value(leads(one));
    out.optional("offline", one.offline());
    Optional<StandbyAge> standby = standbyAge(one);
    standby.ifPresent(age -> age.write(out));
    symptoms(one, standby).write(out);
    if (one.info().isPresent()) {
      streams.in(account).writeForMonitoring(one.info().get(), out);
    } else {
      StreamConfigJson.write(one.config(), out.name("config"));
      groups.ifPresent(json -> json.cluster(one.id(), out));
    }
    out.name("consumers").beginArray();
    shown.forEach(
        consumer -> writer.in(account).writeElement(consumer.withoutHeaderValues(), true, out));
    out.endArray();
  }
}
