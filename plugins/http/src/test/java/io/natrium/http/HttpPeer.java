package io.natrium.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.spi.json.JsonObject;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A client that sends bytes as they are given. All text is Latin-1. */
final class HttpPeer implements AutoCloseable {
  record Answer(int status, Map<String, String> headers, String body) {
    JsonObject json() {
      return JsonObject.read(body);
    }

    Answer is(int expected) {
      assertEquals(expected, status, body);
      if (status >= 400) {
        assertEquals("application/problem+json", headers.get("Content-Type"));
        assertEquals(status, json().number("status"));
      }
      return this;
    }
  }

  final Socket socket;
  private final InputStream in;
  private String events = "";

  HttpPeer(Socket socket) throws IOException {
    this.socket = socket;
    socket.setSoTimeout(30_000);
    in = new BufferedInputStream(socket.getInputStream());
  }

  static String basic(String pair) {
    return "Authorization: Basic " + Base64.getEncoder().encodeToString(pair.getBytes(UTF_8));
  }

  HttpPeer send(String bytes) throws IOException {
    socket.getOutputStream().write(bytes.getBytes(ISO_8859_1));
    return this;
  }

  /** The route is a method and the path after /v1/. */
  static String head(String route, String... headers) {
    return route.replaceFirst(" ", " /v1/")
        + " HTTP/1.1\r\nHost: localhost\r\n"
        + Stream.of(headers).map(line -> line + "\r\n").collect(Collectors.joining());
  }

  HttpPeer begin(String route, long length, String... headers) throws IOException {
    return send(head(route, headers) + "Content-Length: " + length + "\r\n\r\n");
  }

  Answer call(String route, String body, String... headers) throws IOException {
    return send(head(route, headers) + "Content-Length: " + body.length() + "\r\n\r\n" + body)
        .answer();
  }

  Answer answer() throws IOException {
    int status = Integer.parseInt(line().substring(9, 12));
    Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    for (String line = line(); !line.isEmpty(); line = line()) {
      headers.put(
          line.substring(0, line.indexOf(':')), line.substring(line.indexOf(':') + 1).strip());
    }
    return new Answer(
        status, headers, read(Integer.parseInt(headers.getOrDefault("Content-Length", "0"))));
  }

  /** The next block of an event stream that has an ID or data. */
  String event() throws IOException {
    while (!events.contains("\n\n")) {
      events += read(Integer.parseInt(line(), 16));
      line();
    }
    String[] parts = events.split("\n\n", 2);
    events = parts[1];
    return parts[0].startsWith("retry:") || parts[0].startsWith(":") ? event() : parts[0];
  }

  JsonObject data() throws IOException {
    return JsonObject.read(new String(event().split("data: ", 2)[1].getBytes(ISO_8859_1), UTF_8));
  }

  String read(int max) throws IOException {
    return new String(in.readNBytes(max), ISO_8859_1);
  }

  private String line() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException();
      }
      line.append((char) next);
    }
    return line.toString().strip();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
