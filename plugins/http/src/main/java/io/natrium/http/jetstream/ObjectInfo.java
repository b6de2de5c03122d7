package io.natrium.http.jetstream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.http.wire.Problem;
import io.natrium.spi.json.JsonObject;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** The description of an object, as the client libraries store it. Immutable. */
public record ObjectInfo(long sequence, JsonObject json) {
  private static final Pattern NUID = Pattern.compile("[\\w-]{1,128}");

  /** Before the first put of a name. */
  static final ObjectInfo NONE = new ObjectInfo(0, new JsonObject(Map.of("deleted", true)));

  static ObjectInfo of(Stored stored) {
    ObjectInfo info =
        new ObjectInfo(
            stored.sequence(), JsonObject.read(new String(stored.message().payload(), UTF_8)));
    // Any writer of the bucket can store this, and a wildcard would have other objects purged.
    if (info.exists() && (!NUID.matcher(info.nuid()).matches() || info.size() < 0)) {
      throw new Problem(502, "the description of the object is invalid");
    }
    return info;
  }

  static MessageDigest newDigest() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }

  static String digestOf(MessageDigest content) {
    return "SHA-256=" + Base64.getUrlEncoder().encodeToString(content.digest());
  }

  /** Some clients leave out the padding, or use the other alphabet. */
  boolean hasDigest(MessageDigest content) {
    String stored = json.text("digest").replace("=", "").replace('+', '-').replace('/', '_');
    return stored.isEmpty() || stored.equalsIgnoreCase(digestOf(content).replace("=", ""));
  }

  public boolean exists() {
    return !json.flag("deleted");
  }

  String nuid() {
    return json.text("nuid");
  }

  public long size() {
    return json.number("size");
  }

  public String etag() {
    return Precondition.etag(nuid());
  }

  public Map<String, List<String>> headers() {
    Map<String, List<String>> headers = new LinkedHashMap<>();
    json.object("headers")
        .members()
        .forEach(
            (name, values) ->
                headers.put(
                    name,
                    values instanceof List<?> list
                        ? list.stream().map(String::valueOf).toList()
                        : List.of(String.valueOf(values))));
    return headers;
  }
}
