package io.natrium.tools.migrate.features;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.MetadataKeys;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.testkit.Await;
import io.nats.client.Connection;
import io.nats.client.impl.Headers;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * Crosses every feature with every way of copying. A copy must hold what its origin held, and then
 * answer a workload as the origin does. Where a way uses its origin up, a twin stands in for it.
 */
@Timeout(600)
@Tag("slow")
class EveryFeatureTest {
  private static final long SEED = Long.getLong("natrium.test.seed", 1);
  private static final List<Plan> PLANS = Plan.all(SEED);
  private static final String KEY = "key: '" + "a".repeat(64) + "'";
  private static final String OTHER_KEY = "key: '" + "b".repeat(64) + "'";

  /** One side is always encrypted. */
  private static final String ORIGIN_KEY = SEED % 2 == 0 ? "" : KEY;

  private static final String TARGET_KEY = SEED % 4 == 3 ? "" : OTHER_KEY;
  private static final String REPLICAS = "\\S+ config (num_replicas|placement)";

  private static Contents twinDid;

  @TempDir Path folder;

  @BeforeAll
  static void askTheTwin(@TempDir Path folder) throws Exception {
    try (Site twin = Site.single(folder.resolve("store"), folder.resolve("archive"), "")) {
      build(twin, PLANS);
      twinDid = probe(twin, PLANS, 1);
    }
  }

  private static void assertHasEveryFeature(Contents held) {
    assertKnown(held, StreamConfig.class, MetadataKeys.STREAM, Feature.OF_STREAMS, "\\S+");
    assertKnown(
        held, ConsumerConfig.class, MetadataKeys.CONSUMER, Feature.OF_CONSUMERS, ".* consumer .*");
  }

  /** Each must be listed as a feature, and the server must have taken its value. */
  private static void assertKnown(
      Contents held, Class<?> config, MetadataKeys keys, List<Feature> features, String owner) {
    Set<String> missing = new TreeSet<>();
    Method known = ReflectionSupport.findMethod(MetadataKeys.class, "known").orElseThrow();
    ((List<?>) ReflectionSupport.invokeMethod(known, keys)).forEach(key -> missing.add("" + key));
    for (RecordComponent field : config.getRecordComponents()) {
      missing.add(field.getName().replaceAll("([A-Z])", "_$1").toLowerCase(Locale.ROOT));
    }
    missing.remove("name");
    missing.removeAll(Feature.SET_BY_SERVER.keySet());
    for (Feature feature : features) {
      String name = feature.name().equals("metadata") ? "owner" : feature.name();
      List<String> values =
          held.facts().entrySet().stream()
              .filter(fact -> fact.getKey().endsWith(" config " + name))
              .filter(fact -> fact.getKey().matches(owner + " config " + name))
              .map(fact -> fact.getValue())
              .toList();
      long owners =
          held.facts().keySet().stream()
              .filter(key -> key.endsWith(" config name") && key.matches(owner + " config name"))
              .count();
      if (!values.isEmpty() && (values.size() < owners || Set.copyOf(values).size() > 1)) {
        missing.remove(feature.name());
      }
    }
    assertEquals(Set.of(), missing, "what Feature lacks of " + config.getSimpleName());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void streamBackup(boolean inCluster) throws Exception {
    List<Plan> plans = plans(inCluster);
    try (Site site = Site.of(inCluster, folder, ORIGIN_KEY);
        Connection tenant = site.connect()) {
      Contents held = build(site, plans);
      // A restored stream counts as a new one, which a source would copy again.
      List<String> streams = site.streams().stream().filter(name -> !name.endsWith("_UP")).toList();
      forEach(streams, stream -> Ways.backUpAndRestore(site, tenant, stream));
      assertSame("restored", held, Contents.of(site));
      assertLikeTwin(site, plans);
    }
  }

  @Test
  void storeBackup() throws Exception {
    Path archive = folder.resolve("archive");
    try (Site origin = Site.single(folder.resolve("origin"), archive, ORIGIN_KEY)) {
      Contents held = build(origin, PLANS);
      // A store has no streams or consumers that are kept in memory.
      List<Plan> plans =
          PLANS.stream()
              .filter(plan -> held.facts().get(plan.name() + " config storage").equals("file"))
              .filter(plan -> !plan.name().equals(Plan.MEMORY_CONSUMER))
              .toList();
      Path store = Files.createDirectories(folder.resolve("copy/jetstream"));
      Ways.backUpStore(folder.resolve("origin"), store.resolve("natrium"));
      String keys = ORIGIN_KEY.isEmpty() ? TARGET_KEY : OTHER_KEY + ", prev_" + ORIGIN_KEY;
      try (Site copy = Site.single(folder.resolve("copy"), archive, keys)) {
        assertSame("restored", held.about(plans), Contents.of(copy).about(plans));
        assertLikeTwin(copy, plans);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void copyAndSwitch(boolean inCluster) throws Exception {
    List<Plan> plans = plans(inCluster);
    try (Site origin = Site.of(inCluster, folder.resolve("origin"), ORIGIN_KEY);
        Site target = Site.of(inCluster, folder.resolve("target"), TARGET_KEY)) {
      String sides = between(origin, target);
      Contents held = build(origin, plans, false, () -> Ways.migrate("copy" + sides));
      Ways.migrate("switch --drain 1ms" + sides);
      assertSame("switched", held, Contents.of(target));
      assertLikeTwin(target, plans);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void standbyAndTheWayBack(boolean inCluster) throws Exception {
    List<Plan> plans = plans(inCluster);
    try (Site origin = Site.of(inCluster, folder.resolve("origin"), ORIGIN_KEY);
        Site standby = Site.of(false, folder.resolve("standby"), TARGET_KEY);
        Site home = Site.of(inCluster, folder.resolve("home"), ORIGIN_KEY)) {
      String flags = " --replicas 1 --no-placement" + between(origin, standby);
      // A standby repeats the jobs above an ack floor, so these workers leave none.
      Contents held = build(origin, plans, true, () -> Ways.migrate("copy --standby" + flags));
      Ways.follow(flags);
      Ways.migrate("open --gap 0 --to " + standby.url());
      assertSame("opened", held.without(REPLICAS), Contents.of(standby).without(REPLICAS));
      Contents did = probe(origin, plans, 1);
      assertSame("used", did.without(REPLICAS), probe(standby, plans, 1).without(REPLICAS));

      Contents away = Contents.of(standby);
      Ways.follow(between(standby, home));
      Ways.migrate("switch --drain 1ms" + between(standby, home));
      assertSame("back", away.without(REPLICAS), Contents.of(home).without(REPLICAS));
      assertSame("used at home", probe(origin, plans, 2), probe(home, plans, 2));
    }
  }

  @Test
  void newReplica() throws Exception {
    try (Site site = Site.of(true, folder, ORIGIN_KEY)) {
      Contents held = build(site, PLANS);
      assertHasEveryFeature(held);
      forEach(site.streams(), stream -> Ways.moveToNewReplica(site, stream));
      assertSame("moved", held, Contents.of(site));
      assertLikeTwin(site, PLANS);
    }
  }

  /** A single server takes all plans, so a cluster adds only those that need one. */
  private static List<Plan> plans(boolean inCluster) {
    return PLANS.stream().filter(plan -> !inCluster || plan.needsCluster()).toList();
  }

  private static void assertLikeTwin(Site site, List<Plan> plans) throws Exception {
    Contents expected = twinDid.about(plans).without(REPLICAS);
    assertSame("used", expected, probe(site, plans, 1).about(plans).without(REPLICAS));
  }

  private static String between(Site from, Site to) {
    return " --from " + from.url() + " --to " + to.url();
  }

  private static Contents build(Site site, List<Plan> plans) {
    return build(site, plans, false, () -> {});
  }

  /** Fills a site, and returns what it holds. The stream QUOTA exceeds both quotas. */
  private static Contents build(
      Site site, List<Plan> plans, boolean finishesInOrder, Runnable beforeChanges) {
    site.api("STREAM.CREATE.QUOTA", "{'name':'QUOTA'}");
    site.api("STREAM.CREATE.KV_schemas", "{'name':'KV_schemas','subjects':['$KV.schemas.>']}");
    site.send(Site.message("$KV.schemas.short", "{\"type\":\"string\",\"maxLength\":100}"));
    Random random = new Random(SEED);
    byte[] bytes = new byte[60_000];
    for (int i = 0; i < 30; i++) {
      random.nextBytes(bytes);
      site.send(Site.message("QUOTA", Base64.getEncoder().encodeToString(bytes)));
    }
    List<Workload> workloads =
        plans.stream()
            .map(plan -> new Workload(site, plan, 0, finishesInOrder, new Contents()))
            .toList();
    forEach(workloads, Workload::build);
    beforeChanges.run();
    forEach(workloads, Workload::change);
    return Contents.of(site);
  }

  /** Uses a site, and returns its answers with what it then holds. */
  private static Contents probe(Site site, List<Plan> plans, int round) throws Exception {
    Contents answers = new Contents();
    forEach(plans, plan -> new Workload(site, plan, round, false, answers).probe());
    try (Connection tenant = site.connect()) {
      // The stream refuses this publish if the quota does not, so it is never stored.
      Headers publish = new Headers().add("Nats-Expected-Stream", "other");
      Await.until(
          "the messages count against the quota",
          () ->
              Site.text(tenant.request("QUOTA", publish, new byte[1]).join().getData())
                  .contains("quota exceeded (storage)"));
    }
    answers.facts().putAll(Contents.of(site).facts());
    return answers.timeless();
  }

  private static void assertSame(String when, Contents origin, Contents copy) {
    List<String> differences = origin.differences(copy);
    assertTrue(
        differences.isEmpty(),
        () ->
            "seed %d, %s, %d differences:%n".formatted(SEED, when, differences.size())
                + differences.stream().limit(60).collect(Collectors.joining("\n")));
  }

  /** Works on several streams at a time, and reports all that fail. */
  static <T> void forEach(List<T> all, Consumer<T> task) {
    ExecutorService threads = Executors.newFixedThreadPool(16);
    List<CompletableFuture<String>> results = new ArrayList<>();
    for (T each : all) {
      results.add(
          CompletableFuture.runAsync(() -> task.accept(each), threads)
              .handle((done, failure) -> failure == null ? "" : failure.getCause() + "\n"));
    }
    threads.shutdown();
    String failures = results.stream().map(CompletableFuture::join).collect(Collectors.joining());
    assertTrue(failures.isEmpty(), () -> "seed " + SEED + ":\n" + failures);
  }
}
