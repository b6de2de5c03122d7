package io.natrium.http.jetstream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.http.wire.Problem;
import io.natrium.shared.jetstream.Stored;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.HeaderBlock;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * The description of an object, as the client libraries store it. Immutable.
 *
 * @param id the message ID of its write, empty for none
 */
public record ObjectInfo(long sequence, String id, JsonObject json) {
  private static final Pattern NUID = Pattern.compile("[\\w-]{1,128}");

  /** Before the first put of a name. */
  static final ObjectInfo NONE = new ObjectInfo(0, "", new JsonObject(Map.of("deleted", true)));

  static ObjectInfo of(Stored stored) {
    if (stored.message().payloadLength() == 0) { // the marker of an expired description
      return new ObjectInfo(stored.sequence(), "", NONE.json);
    }
    ObjectInfo info =
        new ObjectInfo(
            stored.sequence(),
            Objects.requireNonNullElse(
                HeaderBlock.value(HeaderBlock.of(stored.message()), StreamClient.MESSAGE_ID), ""),
            JsonObject.read(new String(stored.message().payload(), UTF_8)));
    // Any writer of the bucket can store this, and a wildcard would have other objects purged.
    if (info.ownsChunks() && (!NUID.matcher(info.nuid()).matches() || info.size() < 0)) {
      throw new Problem(502, "the description of the object is invalid");
    }
    return info;
  }

  public static MessageDigest newDigest() {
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

  JsonObject link() {
    return json.object("options").object("link");
  }

  /** A link has no NUID, one without chunks, or that of its target, depending on the client. */
  boolean ownsChunks() {
    return exists() && link().text("bucket").isEmpty();
  }

  public String nuid() {
    return json.text("nuid");
  }

  public long size() {
    return json.number("size");
  }

  public String etag() {
    return Precondition.etag(ownsChunks() ? nuid() : "link" + sequence);
  }

  public Map<String, List<String>> headers() {
    Map<String, List<String>> headers = new LinkedHashMap<>();
    JsonObject written = json.object("headers");
    // Older versions of the Rust client wrap them.
    (written.members().get("inner") instanceof Map ? written.object("inner") : written)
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
