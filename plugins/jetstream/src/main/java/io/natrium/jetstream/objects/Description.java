package io.natrium.jetstream.objects;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** What a client says of an object: the payload of a message on its meta subject. Immutable. */
final class Description {

  private static final Pattern NUID = Pattern.compile("[A-Za-z0-9_-]{0,64}");

  /** Clients nest three levels. Writing JSON recurses. */
  private static final int MAX_DEPTH = 16;

  private final byte[] json;
  private final JsonObject fields;
  private final String nuid;
  private final long chunks;
  private final long size;
  private final boolean isDeleted;

  private Description(byte[] json) {
    this.json = json;
    fields = JsonObject.read(new String(json, UTF_8));
    nuid = fields.text("nuid");
    chunks = fields.number("chunks");
    size = fields.number("size");
    isDeleted = fields.flag("deleted");
  }

  /** Reads a payload, which it keeps; null if that is no description. */
  static @Nullable Description parse(byte[] json) {
    Description read;
    try {
      read = new Description(json);
    } catch (JsonException invalid) {
      return null;
    }
    boolean isValid =
        read.fields.has("name")
            && NUID.matcher(read.nuid).matches()
            && read.size >= 0
            && (read.chunks == 0 || read.chunks > 0 && !read.nuid.isEmpty())
            && isShallow(read.fields.members(), MAX_DEPTH);
    return isValid ? read : null;
  }

  private static boolean isShallow(Object value, int levels) {
    if (value instanceof Map<?, ?> map) {
      return levels > 0 && map.values().stream().allMatch(each -> isShallow(each, levels - 1));
    }
    if (value instanceof List<?> list) {
      return levels > 0 && list.stream().allMatch(each -> isShallow(each, levels - 1));
    }
    return true;
  }

  byte[] json() {
    return json;
  }

  String nuid() {
    return nuid;
  }

  long chunks() {
    return chunks;
  }

  boolean isDeleted() {
    return isDeleted;
  }

  /** False for a delete marker, and for a link of the JavaScript client, which has no NUID. */
  boolean hasContent() {
    return !isDeleted && !nuid.isEmpty();
  }

  Version version(String name, long number, long time) {
    return new Version(name, number, chunks, size, time, nuid);
  }

  /** The JSON with another name and time. A mirror's bucket differs from the stored one. */
  byte[] as(String bucket, String name, long time) {
    Map<String, Object> changed = new LinkedHashMap<>(fields.members());
    changed.put("bucket", bucket);
    changed.put("name", name);
    changed.put("mtime", Instant.ofEpochSecond(0, time).toString());
    return new JsonOut().tree(changed).bytes();
  }
}
