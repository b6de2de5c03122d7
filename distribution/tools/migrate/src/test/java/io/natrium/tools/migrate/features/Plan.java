package io.natrium.tools.migrate.features;

import io.natrium.spi.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/**
 * The features of one stream and of its consumers. A feature that the server refuses, in that
 * combination or at that time, is left out.
 */
record Plan(String name, long seed, List<Use> stream, List<List<Use>> consumers) {
  static final String MEMORY_CONSUMER = "memory_consumer";
  private static final int MIXED_STREAMS = 10;

  /** When a feature is set: from the start, once there are messages, or only until then. */
  enum Time {
    ALWAYS,
    LATER,
    EARLIER
  }

  record Use(Feature feature, Time time) {}

  /** Each feature at each time, and some streams with many. */
  static List<Plan> all(long seed) {
    Random random = new Random(seed);
    List<Plan> all = new ArrayList<>();
    for (Time time : Time.values()) {
      List<List<Use>> consumers =
          Feature.OF_CONSUMERS.stream()
              .filter(each -> !each.equals(Feature.IN_MEMORY))
              .map(each -> List.of(new Use(each, time)))
              .toList();
      all.add(new Plan("consumers_" + time, random.nextLong(), List.of(), consumers));
      List<Use> passive = new ArrayList<>();
      for (Feature feature : Feature.OF_STREAMS) {
        Use use = new Use(feature, time);
        if (Feature.PASSIVE.contains(feature.name())) {
          passive.add(use);
        } else if (time == Time.ALWAYS || !Feature.FIXED.contains(feature.name())) {
          String prefix = feature.name().equals("natrium.versions") ? "OBJ_" : "";
          String name = prefix + label(feature) + '_' + time + all.size();
          all.add(new Plan(name, random.nextLong(), List.of(use), someConsumers(random)));
        }
      }
      all.add(new Plan("passive_" + time, random.nextLong(), passive, someConsumers(random)));
    }
    List<Use> inMemory = List.of(new Use(Feature.IN_MEMORY, Time.ALWAYS));
    all.add(new Plan(MEMORY_CONSUMER, random.nextLong(), List.of(), List.of(inMemory)));
    for (int i = 0; i < MIXED_STREAMS; i++) {
      List<Use> uses = some(Feature.OF_STREAMS, 6, random);
      if (i % 2 == 0) {
        uses =
            Stream.concat(Stream.of(new Use(Feature.REPLICAS, Time.ALWAYS)), uses.stream())
                .toList();
      }
      all.add(new Plan("mixed" + i, random.nextLong(), uses, someConsumers(random)));
    }
    return all;
  }

  /** Whether it has a feature that only a cluster can show. */
  boolean needsCluster() {
    return stream.stream().anyMatch(use -> use.feature().name().matches("num_replicas|placement"));
  }

  private static String label(Feature feature) {
    return feature.name().replace("natrium.", "");
  }

  private static List<List<Use>> someConsumers(Random random) {
    return List.of(List.of(), some(Feature.OF_CONSUMERS, 2, random));
  }

  private static List<Use> some(List<Feature> features, int count, Random random) {
    List<Feature> mixing = features.stream().filter(Feature::mixes).toList();
    return random
        .ints(0, mixing.size())
        .distinct()
        .limit(count)
        .mapToObj(at -> new Use(mixing.get(at), Time.values()[random.nextInt(3)]))
        .toList();
  }

  boolean isBucket() {
    return name.startsWith("OBJ_");
  }

  String bucket() {
    return name.replaceFirst("^OBJ_", "");
  }

  /** The streams that feed this one, or that it feeds. */
  List<String> neighbors() {
    String features = stream.toString() + consumers;
    return Stream.of("_UP", "_DOWN", "_DEAD")
        .filter(suffix -> features.contains("%S" + suffix))
        .map(suffix -> name + suffix)
        .toList();
  }

  /** A configuration with the fields that each of these features needs, and those of the set. */
  Map<String, Object> config(String base, List<Use> uses, List<Use> set) {
    List<String> parts = new ArrayList<>(List.of(base));
    uses.forEach(use -> parts.add(use.feature().needs()));
    set.forEach(use -> parts.add(use.feature().fields()));
    Map<String, Object> config = new HashMap<>();
    Map<String, Object> metadata = new HashMap<>();
    for (String part : parts) {
      String json = part.replace("%S", name).replace("%B", bucket()).replace('\'', '"');
      JsonObject fields = JsonObject.read('{' + json + '}');
      config.putAll(fields.members());
      metadata.putAll(fields.object("metadata").members());
    }
    config.put("metadata", metadata);
    return config;
  }
}
