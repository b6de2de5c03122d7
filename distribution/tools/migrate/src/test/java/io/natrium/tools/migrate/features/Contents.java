package io.natrium.tools.migrate.features;

import io.natrium.spi.json.JsonObject;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** What a site holds and has answered, as texts under keys that begin with a stream's name. */
record Contents(SortedMap<String, String> facts) {
  /** Also the identity of a source, which comes from its creation time. */
  private static final Pattern TIME =
      Pattern.compile("20\\d\\d-[-0-9T:.]+Z|\\d{19}|(?<=_UP\\.k\\d )\\w+");

  private static final List<String> STATE =
      List.of("messages", "first_seq", "last_seq", "num_subjects", "consumer_count");
  private static final List<String> COUNTS =
      List.of("num_pending", "num_ack_pending", "num_redelivered");

  Contents() {
    this(new ConcurrentSkipListMap<>());
  }

  static Contents of(Site site) {
    Contents contents = new Contents();
    EveryFeatureTest.forEach(site.streams(), stream -> contents.read(site, stream));
    return contents;
  }

  private void read(Site site, String stream) {
    JsonObject info = site.info(stream);
    putAll(stream + " config ", info.object("config"));
    STATE.forEach(field -> put(stream + " state " + field, info.object("state").number(field)));
    for (JsonObject message : messages(site, stream)) {
      put(
          "%s message %d".formatted(stream, message.number("seq")),
          List.of(
              message.text("time"),
              message.text("subject"),
              decoded(message, "hdrs"),
              decoded(message, "data")));
    }
    for (JsonObject consumer : site.consumers(stream)) {
      String key = stream + " consumer " + consumer.text("name") + ' ';
      putAll(key + "config ", consumer.object("config"));
      COUNTS.forEach(field -> put(key + field, consumer.number(field)));
      // The sequence of the last delivery is no position, since keys may overtake each other.
      put(key + "deliveries", consumer.object("delivered").number("consumer_seq"));
      for (String field : List.of("stream_seq", "consumer_seq")) {
        put(key + "ack_floor " + field, consumer.object("ack_floor").number(field));
      }
    }
  }

  static List<JsonObject> messages(Site site, String stream) {
    List<JsonObject> all = new ArrayList<>();
    for (long next = 1; ; ) {
      JsonObject answer =
          site.ask("STREAM.MSG.GET." + stream, Map.of("seq", next, "next_by_subj", ">"));
      if (answer.has("error")) {
        return all;
      }
      all.add(answer.object("message"));
      next = answer.object("message").number("seq") + 1;
    }
  }

  static String decoded(JsonObject message, String field) {
    return Site.text(Base64.getDecoder().decode(message.text(field)));
  }

  private void putAll(String prefix, JsonObject object) {
    object
        .members()
        .forEach(
            (name, value) -> {
              if (name.equals("metadata")) {
                putAll(prefix, object.object(name));
              } else {
                put(prefix + name, value);
              }
            });
  }

  void put(String key, Object value) {
    facts.put(key, value.toString());
  }

  /** Without the facts whose keys match. */
  Contents without(String regex) {
    SortedMap<String, String> rest = new TreeMap<>(facts);
    rest.keySet().removeIf(Pattern.compile(regex).asMatchPredicate());
    return new Contents(rest);
  }

  /** Only what concerns the streams of some plans. */
  Contents about(List<Plan> plans) {
    String names = plans.stream().map(Plan::name).collect(Collectors.joining("|"));
    return without("(?!(QUOTA|" + names + ")(_UP|_DOWN|_DEAD)? ).*");
  }

  /** What two sites have in common that did the same at different times. */
  Contents timeless() {
    SortedMap<String, String> masked = new TreeMap<>(facts);
    masked.replaceAll((key, value) -> TIME.matcher(value).replaceAll("TIME"));
    return new Contents(masked);
  }

  /** One line for each fact in which a copy differs. */
  List<String> differences(Contents copy) {
    TreeSet<String> keys = new TreeSet<>(facts.keySet());
    keys.addAll(copy.facts.keySet());
    return keys.stream()
        .filter(key -> !Objects.equals(facts.get(key), copy.facts.get(key)))
        .map(key -> "%s: %.200s, but %.200s".formatted(key, facts.get(key), copy.facts.get(key)))
        .map(line -> line.replace("\r\n", "|").replaceAll("x{9,}", "x..."))
        .toList();
  }
}
