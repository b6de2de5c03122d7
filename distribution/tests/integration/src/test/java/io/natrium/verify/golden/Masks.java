package io.natrium.verify.golden;

import io.natrium.spi.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Takes out of a frame what differs from run to run, exactly as the recorder does. */
final class Masks {

  private record Mask(Pattern shape, String label) {
    Mask(String shape, String label) {
      this(Pattern.compile(shape), label);
    }
  }

  private static final Map<String, Mask> MASKS =
      Map.of(
          "server_id", new Mask("N[A-Z2-7]{55}", "<server id>"),
          "xkey", new Mask("X[A-Z2-7]{55}", "<xkey>"),
          "nonce", new Mask("[A-Za-z0-9_-]{15}", "<nonce>"),
          "go", new Mask(".+", "<go>"),
          "port", new Mask("[1-9][0-9]*", "<port>"),
          "client_id", new Mask("[1-9][0-9]*", "<client id>"));

  /** A server may have them or not. */
  private static final Set<String> EXTRA = Set.of("natrium", "git_commit");

  private Masks() {}

  /** Key order, and blanks behind the object, are of no meaning. Returns canonical JSON. */
  static byte[] info(byte[] frame) {
    TreeMap<String, String> fields = new TreeMap<>();
    String object = new String(frame, StandardCharsets.UTF_8).substring("INFO ".length()).strip();
    JsonObject.read(object).members().forEach((key, value) -> fields.put(key, canonical(value)));
    if (fields.containsKey("server_id")
        && fields.get("server_id").equals(fields.get("server_name"))) {
      fields.put("server_name", "\"<server id>\"");
    }
    MASKS.forEach(
        (key, mask) ->
            fields.computeIfPresent(
                key,
                (k, v) -> mask.shape.matcher(unquote(v)).matches() ? '"' + mask.label + '"' : v));
    fields.keySet().removeAll(EXTRA);
    List<String> members = new ArrayList<>();
    fields.forEach((key, value) -> members.add(quote(key) + ":" + value));
    return ("INFO {" + String.join(",", members) + "}\r\n").getBytes(StandardCharsets.UTF_8);
  }

  private static String canonical(Object value) {
    if (value instanceof String text) {
      return quote(text);
    }
    if (value instanceof List<?> items) {
      return items.stream().map(Masks::canonical).collect(Collectors.joining(",", "[", "]"));
    }
    if (value instanceof Map<?, ?> members) {
      return new TreeMap<>(members)
          .entrySet().stream()
              .map(member -> quote((String) member.getKey()) + ":" + canonical(member.getValue()))
              .collect(Collectors.joining(",", "{", "}"));
    }
    return String.valueOf(value);
  }

  private static String quote(String text) {
    return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }

  private static String unquote(String value) {
    return value.startsWith("\"") ? value.substring(1, value.length() - 1) : value;
  }

  /** Replaces the sid of a message, its third word. */
  static byte[] sid(byte[] frame) {
    String text = new String(frame, StandardCharsets.ISO_8859_1);
    int end = text.indexOf("\r\n");
    String[] words = text.substring(0, end).split(" ");
    words[2] = "<sid>";
    return (String.join(" ", words) + text.substring(end)).getBytes(StandardCharsets.ISO_8859_1);
  }
}
