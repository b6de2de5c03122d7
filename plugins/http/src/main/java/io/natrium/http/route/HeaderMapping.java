package io.natrium.http.route;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.http.wire.Problem;
import io.natrium.spi.session.Headers;
import io.natrium.spi.wire.Quoted;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Carries headers between HTTP and messages. Only listed ones become message headers, because no
 * list of those that hold credentials is complete. Message headers come back under a prefix, so
 * none has a meaning in HTTP. Immutable.
 *
 * @param forwarded the names of {@code forward_headers}
 */
public record HeaderMapping(List<String> forwarded) {
  private static final String PREFIX = "Nats-Header-";
  private static final String OPAQUE = "application/octet-stream";
  private static final List<String> USUAL =
      List.of("Content-Type", "Content-Encoding", "traceparent", "tracestate");
  private static final Pattern TOKEN = Pattern.compile("[\\w!#$%&'*+.^`|~-]+");

  /** Credentials, and the header by which MQTT marks what it has stored. */
  private static final Pattern RESERVED =
      Pattern.compile("(?i)(proxy-)?authorization|(set-)?cookie2?|nmqtt-.*");

  /** Types that no browser runs as a page, a script or a style sheet. */
  private static final Pattern PASSIVE_TYPE =
      Pattern.compile(
          "(?i)(application/(json|x-ndjson|zip|gzip|[\\w.-]{1,80}\\+json)|text/(plain|csv)|image/(png|jpeg|gif|webp|avif)|(audio|video)/\\w{1,20})(; ?charset=[\\w-]{1,20})?");

  /** By default, nginx refuses a response whose head exceeds 4 KiB. */
  private static final int MAX_RETURNED_BYTES = 2048;

  public static boolean mayForward(String name) {
    return TOKEN.matcher(name).matches() && !RESERVED.matcher(name).matches();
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
    return null;
  }

  /** In one pass, because a message may have a megabyte of headers. */
  static Map<String, List<String>> byName(String block) {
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
    String type = OPAQUE;
    int room = MAX_RETURNED_BYTES;
    int omitted = 0;
    for (Map.Entry<String, List<String>> header : headers.entrySet()) {
      String name = PREFIX + header.getKey();
      for (String value : header.getValue()) {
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
        if (header.getKey().equalsIgnoreCase("Content-Type")
            && PASSIVE_TYPE.matcher(bytes).matches()) {
          type = bytes;
        }
      }
    }
    if (omitted > 0) {
      http.setInt("Nats-Omitted-Headers", omitted);
    }
    return type;
  }
}
