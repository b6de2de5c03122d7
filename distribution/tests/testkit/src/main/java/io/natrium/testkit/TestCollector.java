package io.natrium.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import io.natrium.spi.json.JsonObject;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/** Takes OTLP requests on a loopback port. Thread: any. */
public final class TestCollector implements AutoCloseable {

  private final HttpServer http;
  private final BlockingQueue<JsonObject> spans = new LinkedBlockingQueue<>();
  private final Queue<Integer> failures = new ConcurrentLinkedQueue<>();

  public TestCollector() throws IOException {
    http = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    http.createContext(
        "/v1/traces",
        exchange -> {
          try (exchange) {
            byte[] body = new GZIPInputStream(exchange.getRequestBody()).readAllBytes();
            int status =
                "secret".equals(exchange.getRequestHeaders().getFirst("Key"))
                    ? Objects.requireNonNullElse(failures.poll(), 200)
                    : 401;
            if (status == 200) {
              JsonObject request = JsonObject.read(new String(body, UTF_8));
              spans.addAll(
                  request
                      .objects("resourceSpans")
                      .get(0)
                      .objects("scopeSpans")
                      .get(0)
                      .objects("spans"));
            }
            exchange.sendResponseHeaders(status, -1);
          }
        });
    http.start();
  }

  /** The block of a plugin that sends here, with further fields. */
  public String config(String fields) {
    return "plugins { opentelemetry { endpoint: \"http://127.0.0.1:%d\", headers { Key: secret }\n%s\n} }\n"
        .formatted(http.getAddress().getPort(), fields);
  }

  public void failOnce(int status) {
    failures.add(status);
  }

  public boolean hasFailed() {
    return failures.isEmpty();
  }

  /** Waits for the next spans. */
  public List<JsonObject> take(int count) {
    Await.until(count + " spans arrive", () -> spans.size() >= count);
    return Stream.generate(spans::remove).limit(count).toList();
  }

  @Override
  public void close() {
    http.stop(0);
  }
}
