package io.natrium.jetstream.declared;

import io.natrium.jetstream.config.JsonFields;
import io.natrium.jetstream.config.Standby;
import io.natrium.spi.config.GoDuration;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.wire.Quoted;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Says where an existing stream or consumer differs from its declaration. Thread: any. */
final class Differences {

  private static final int MAX_SHOWN = 200;

  private Differences() {}

  /** One phrase for each field that differs between two configurations as the API writes them. */
  static List<String> between(JsonObject existing, JsonObject declared) {
    Map<String, String> has = new TreeMap<>();
    Map<String, String> wants = new TreeMap<>();
    flatten("", existing, has);
    flatten("", declared, wants);
    Set<String> paths = new TreeSet<>(has.keySet());
    paths.addAll(wants.keySet());
    if (!declared.object("mirror").has("external")) {
      paths.remove("mirror_direct"); // it comes from the origin
    }
    return paths.stream()
        .filter(
            path ->
                !path.startsWith("metadata._nats.") && !path.equals("metadata.natrium.waits_for"))
        .filter(path -> !path.equals("metadata." + Standby.KEY))
        .filter(path -> !Objects.equals(has.get(path), wants.get(path)))
        .map(
            path ->
                "%s is %s, declared %s"
                    .formatted(
                        shown(Quoted.of(path)), shown(has.get(path)), shown(wants.get(path))))
        .toList();
  }

  private static void flatten(String prefix, JsonObject object, Map<String, String> into) {
    object
        .members()
        .forEach(
            (name, value) -> {
              if (value instanceof Map) {
                flatten(prefix + name + '.', object.object(name), into);
              } else if (!JsonFields.NO_TIME.toString().equals(value)) { // Go's form of unset
                into.put(prefix + name, text(name, value));
              }
            });
  }

  private static String text(String name, Object value) {
    if (value instanceof List<?> list) {
      Stream<String> texts = list.stream().map(each -> text(name, each));
      return (name.equals("backoff") ? texts : texts.sorted()).toList().toString();
    }
    return value instanceof Long nanos && ApiFields.DURATIONS.contains(name)
        ? GoDuration.format(Duration.ofNanos(nanos))
        : new JsonOut().tree(value).text();
  }

  private static String shown(@Nullable String text) {
    if (text == null) {
      return "unset";
    }
    return text.length() > MAX_SHOWN ? text.substring(0, MAX_SHOWN) + "..." : text;
  }
}
