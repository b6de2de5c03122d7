package io.natrium.http.route;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.http.wire.Exchange;
import io.natrium.http.wire.Problem;
import io.natrium.spi.session.Headers;
import io.natrium.spi.wire.Quoted;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Carries headers between HTTP and messages. Only listed ones become message headers, because no
 * list of those that hold credentials is complete. Message headers come back under a prefix, so
 * none has a meaning in HTTP but those that describe the content. Immutable.
 *
 * @param forwarded the names and patterns of {@code forward_headers}
 * @param idempotency the names of {@code idempotency_headers}
 */
public record HeaderMapping(List<String> forwarded, List<String> idempotency) {
  private static final String CLOUD_EVENT = "ce-";
  private static final String PREFIX = "Nats-Header-";
  private static final String OPAQUE = "application/octet-stream";
  private static final List<String> USUAL =
      List.of("Content-Type", "Content-Encoding", "traceparent", "tracestate");
  private static final Pattern TOKEN = Pattern.compile("[\\w!#$%&'*+.^`|~-]+");

  /** Credentials, and the header by which MQTT marks what it has stored. */
  private static final Pattern RESERVED =
      Pattern.compile("(?i)(proxy-)?authorization|(set-)?cookie2?|nmqtt-.*");

  /** Headers of the connection, which a pattern does not mean. */
  private static final Pattern OF_CONNECTION =
      Pattern.compile(
          "(?i)connection|content-length|expect|host|keep-alive|te|trailer|transfer-encoding|upgrade");

  /**
   * Types that no browser runs as a page, a script or a style sheet. After a comma, it would take
   * another type.
   */
  private static final Pattern PASSIVE_TYPE =
      Pattern.compile(
          "(?i)(application/((x-)?(json|ndjson|zip|gzip|zstd|tar|pdf|cbor|msgpack|protobuf|avro|yaml|www-form-urlencoded)|[\\w.-]{1,80}\\+(json|cbor|protobuf|avro))"
              + "|multipart/form-data|text/(plain|csv|markdown|tab-separated-values)|image/(png|jpeg|gif|webp|avif)|(audio|video)/[\\w.-]{1,20})"
              + "( ?; ?[\\w-]{1,20}=([\\w.+-]{1,70}|\"[\\w .+:/=-]{1,70}\")){0,3}");

  private static final Pattern CODINGS =
      Pattern.compile("(?i)((x-)?(gzip|compress|deflate|br|zstd|snappy|identity)( ?, ?|$)){1,4}");

  /** Bytes of headers that are parsed, which takes many times as much heap. */
  private static final int MAX_BLOCK = 1 << 20;

  /** By default, nginx refuses a response whose head exceeds 4 KiB. */
  private static final int MAX_RETURNED_BYTES = 2048;

  public static boolean mayForward(String name) {
    return TOKEN.matcher(name).matches() && !RESERVED.matcher(name).matches();
  }

  /** What is the same in each retry of a request; empty for nothing. */
  String idempotencyKey(Exchange exchange) {
    String key = exchange.header("Idempotency-Key");
    if (key == null) {
      return idempotency.isEmpty() || exchange.request().headers().contains("Nats-Msg-Id")
          ? ""
          : idempotency.stream()
              .map(name -> Objects.requireNonNullElse(exchange.header(name), ""))
              .filter(value -> !value.isBlank())
              .findFirst()
              .map(HeaderMapping::text)
              .orElse("");
    }
    // The IETF's draft has it in quotes, and most senders without.
    String bare =
        key.length() > 1 && key.startsWith("\"") && key.endsWith("\"")
            ? key.substring(1, key.length() - 1)
            : key;
    if (bare.isBlank()) {
      throw new Problem(400, "Idempotency-Key is empty");
    }
    return text(bare);
  }

  Headers toMessage(HttpHeaders http) {
    Headers headers = Headers.NONE;
    for (Map.Entry<String, String> header : http) {
      String name = messageName(header.getKey());
      if (name != null) {
        headers = headers.plus(name, text(header.getValue()));
      }
    }
    return headers;
  }

  /** Netty gives each byte as a character. Tools send UTF-8, and browsers Latin-1. */
  static String text(String value) {
    String decoded = new String(value.getBytes(ISO_8859_1), UTF_8);
    return decoded.indexOf(0xfffd) < 0 ? decoded : value;
  }

  private @Nullable String messageName(String name) {
    if (name.regionMatches(true, 0, PREFIX, 0, PREFIX.length())) {
      String rest = name.substring(PREFIX.length());
      if (!mayForward(rest)) {
        throw new Problem(400, Quoted.of(rest) + " cannot be a message header");
      }
      return rest;
    }
    if (name.regionMatches(true, 0, "Nats-", 0, "Nats-".length())) {
      // JetStream minds the case of names, and HTTP does not keep it.
      return Stream.of(name.toLowerCase(Locale.ROOT).split("-", -1))
          .map(
              word ->
                  word.isEmpty() || word.equals("ttl")
                      ? word.toUpperCase(Locale.ROOT)
                      : Character.toUpperCase(word.charAt(0)) + word.substring(1))
          .collect(Collectors.joining("-"));
    }
    for (List<String> listed : List.of(USUAL, forwarded)) {
      for (String known : listed) {
        if (known.equalsIgnoreCase(name)) {
          return known;
        }
      }
    }
    if (isCloudEvent(name)) {
      return name.toLowerCase(Locale.ROOT);
    }
    for (String pattern : forwarded) {
      if (pattern.contains("*")
          && matches(pattern, name)
          && mayForward(name)
          && !OF_CONNECTION.matcher(name).matches()) {
        return name;
      }
    }
    return null;
  }

  private static boolean isCloudEvent(String name) {
    return name.regionMatches(true, 0, CLOUD_EVENT, 0, CLOUD_EVENT.length());
  }

  /** Each star stands for any text. It does not backtrack, since a sender chooses the name. */
  private static boolean matches(String pattern, String name) {
    String text = name.toLowerCase(Locale.ROOT);
    String[] parts = pattern.toLowerCase(Locale.ROOT).split("\\*", -1);
    int at = text.startsWith(parts[0]) ? parts[0].length() : -1;
    for (int i = 1; i < parts.length - 1 && at >= 0; i++) {
      int found = text.indexOf(parts[i], at);
      at = found < 0 ? -1 : found + parts[i].length();
    }
    return at >= 0 && text.substring(at).endsWith(parts[parts.length - 1]);
  }

  /** In one pass, because a message may have a megabyte of headers. */
  static Map<String, List<String>> byName(String block) {
    if (block.length() > MAX_BLOCK) {
      throw new Problem(502, "the message has more than 1 MiB of headers");
    }
    Map<String, List<String>> headers = new LinkedHashMap<>();
    String[] lines = block.split("\r\n", -1);
    for (int i = 1; i < lines.length; i++) {
      int colon = lines[i].indexOf(':');
      if (colon > 0) {
        headers
            .computeIfAbsent(text(lines[i].substring(0, colon)), name -> new ArrayList<>(1))
            .add(text(lines[i].substring(colon + 1)).strip());
      }
    }
    return headers;
  }

  /**
   * Adds a message's headers to a response, and gives the type under which its payload is safe to
   * send.
   */
  static String toResponse(Map<String, List<String>> headers, HttpHeaders http) {
    if (headers.isEmpty()) {
      return OPAQUE;
    }
    int omitted = copy(headers, PREFIX, name -> true, MAX_RETURNED_BYTES, http);
    if (omitted > 0) {
      http.setInt("Nats-Omitted-Headers", omitted);
    }
    copy(headers, "", HeaderMapping::isCloudEvent, MAX_RETURNED_BYTES / 2, http);
    String coding = String.join(", ", values(headers, "Content-Encoding"));
    if (CODINGS.matcher(coding).matches()) {
      http.set(HttpHeaderNames.CONTENT_ENCODING, coding);
    } else if (!coding.isEmpty()) {
      return OPAQUE;
    }
    for (String name : List.of("Content-Type", "ce-datacontenttype")) {
      for (String type : values(headers, name)) {
        if (PASSIVE_TYPE.matcher(type).matches()) {
          return type;
        }
      }
    }
    return OPAQUE;
  }

  /** The values of a name in any case. */
  static List<String> values(Map<String, List<String>> headers, String name) {
    List<String> found = new ArrayList<>();
    headers.forEach(
        (key, values) -> {
          if (key.equalsIgnoreCase(name)) {
            values.forEach(value -> found.add(value.strip()));
          }
        });
    return found;
  }

  /** Gives the number of those that HTTP cannot carry, or that find no room. */
  private static int copy(
      Map<String, List<String>> headers,
      String prefix,
      Predicate<String> wanted,
      int maxBytes,
      HttpHeaders http) {
    int room = maxBytes;
    int omitted = 0;
    for (Map.Entry<String, List<String>> header : headers.entrySet()) {
      String name = prefix + header.getKey();
      for (String value : wanted.test(header.getKey()) ? header.getValue() : List.<String>of()) {
        String bytes = new String(value.strip().getBytes(UTF_8), ISO_8859_1);
        int size = 2 * name.length() + bytes.length();
        if (size > room
            || !TOKEN.matcher(name).matches()
            || bytes.chars().anyMatch(c -> c < ' ' || c == 0x7f)) {
          omitted++;
          continue;
        }
        room -= size;
        http.add(name, bytes);
        OriginPolicy.expose(http, name);
      }
    }
    return omitted;
  }
}
