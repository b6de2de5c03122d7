package io.natrium.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigText;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.Problems;
import io.natrium.spi.store.ArchiveStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The client against a server that gives prepared answers. */
@Timeout(60)
class S3FaultTest {
  private final Stores stores = new Stores();
  private final BlockingQueue<HttpHandler> answers = new LinkedBlockingQueue<>();
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private HttpServer server;
  private String endpoint;
  private ArchiveStore store;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
          String token = exchange.getRequestHeaders().getFirst("x-amz-security-token");
          requests.add(exchange.getRequestURI() + " " + token + " " + body);
          answers.remove().handle(exchange);
        });
    server.start();
    endpoint = "http://127.0.0.1:" + server.getAddress().getPort();
    store = open("access_key=tester", "secret_key=secret", "timeout=5s");
  }

  private ArchiveStore open(String... more) throws IOException {
    List<String> options = new ArrayList<>(List.of("endpoint=" + endpoint, "bucket=bucket"));
    options.addAll(List.of(more));
    return stores.open(options.toArray(String[]::new));
  }

  @AfterEach
  void stop() {
    stores.close();
    server.stop(0);
  }

  private void answer(int status, String body, String... headers) {
    answers.add(exchange -> send(exchange, status, body.length(), body, headers));
  }

  private static void send(
      HttpExchange exchange, int status, int length, String body, String... headers)
      throws IOException {
    for (int at = 0; at < headers.length; at += 2) {
      exchange.getResponseHeaders().add(headers[at], headers[at + 1]);
    }
    exchange.sendResponseHeaders(status, length == 0 ? -1 : length);
    exchange.getResponseBody().write(body.getBytes(UTF_8));
    exchange.getResponseBody().flush();
    if (length > body.length()) {
      throw new IOException("the server closes the connection");
    }
    exchange.close();
  }

  private static String failure(CompletionStage<?> request) {
    return assertThrows(ExecutionException.class, request.toCompletableFuture()::get)
        .getCause()
        .getMessage();
  }

  @Test
  void repeatsARequestThatIsThrottledOrCutOff() throws Exception {
    answer(503, "<Error><Code>SlowDown</Code></Error>");
    answers.add(exchange -> send(exchange, 206, 4, "ab", "Content-Range", "bytes 2-5/10"));
    answer(206, "abcd", "Content-Range", "bytes 2-5/10");
    assertArrayEquals(
        "abcd".getBytes(UTF_8), store.get("a", 2, 4).toCompletableFuture().get().orElseThrow());
  }

  @Test
  void givesUpAfterFourAttempts() {
    for (int i = 0; i < 4; i++) {
      answer(500, "<Error><Code>InternalError</Code><Key>tester</Key></Error>");
    }
    assertEquals("status 500 InternalError", failure(store.put("a", new byte[1])));
    assertEquals(4, requests.size());
  }

  @Test
  void takesNoOtherAnswerForAMissingObjectOrAnEmptyBucket() {
    answer(404, "<html>no such upstream</html>");
    assertEquals("status 404", failure(store.get("a", 0, 1)));
    answer(206, "ab", "Content-Range", "bytes 2-3/10");
    assertTrue(failure(store.get("a", 2, 4)).contains("not the range"));
    answer(200, "0123456789");
    assertTrue(failure(store.get("a", 2, 4)).contains("not the range"));
    answer(200, "<html></html>");
    assertTrue(failure(store.list("", "")).contains("no listing"));
    answer(200, "<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>");
    assertTrue(failure(store.list("", "")).contains("no listing"));
  }

  @Test
  void followsNoRedirect() {
    answer(307, "", "Location", endpoint + "/elsewhere");
    assertEquals("status 307", failure(store.get("a", 0, 1)));
    assertEquals(1, requests.size());
  }

  @Test
  void givesUpOnASilentServerWithoutNamingIt() throws IOException {
    for (int i = 0; i < 8; i++) {
      answers.add(exchange -> {});
    }
    String failure = failure(open("access_key=a", "secret_key=b", "timeout=50ms").get("a", 0, 1));
    assertEquals("the server does not respond in time", failure);
  }

  @Test
  void assumesARoleAgainWithTheNewTokenBeforeItExpires(@TempDir Path folder) throws Exception {
    Path token = folder.resolve("token");
    ArchiveStore ofRole =
        open(
            "credentials=web_identity",
            "sts_endpoint=" + endpoint,
            "role_arn=arn:role",
            "token_file=" + token);
    for (int minutes : new int[] {1, 60}) {
      Files.writeString(token, "jwt-" + minutes + "\n");
      answer(
          200,
          """
          <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
          <AccessKeyId>id</AccessKeyId><SecretAccessKey>key</SecretAccessKey>
          <SessionToken>session-%d</SessionToken><Expiration>%s</Expiration>
          </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
          """
              .formatted(minutes, Instant.now().plusSeconds(60L * minutes)));
      answer(204, "");
      ofRole.delete("a").toCompletableFuture().get();
      assertTrue(requests.remove(0).endsWith("RoleArn=arn%3Arole&WebIdentityToken=jwt-" + minutes));
      assertEquals("/bucket/a session-" + minutes + " ", requests.remove(0));
    }
    answer(204, "");
    ofRole.delete("a").toCompletableFuture().get();
    assertEquals(List.of("/bucket/a session-60 "), requests);
  }

  @Test
  void putsTheBucketIntoTheHostOnlyWhereThatWorks() {
    assertEquals(
        "https://bucket.s3.eu-west-1.amazonaws.com/",
        url("https://s3.eu-west-1.amazonaws.com:443", "bucket"));
    assertEquals(
        "https://s3.eu-west-1.amazonaws.com/a.b.c/",
        url("https://s3.eu-west-1.amazonaws.com/", "a.b.c"));
    assertEquals("http://[::1]:8080/bucket/", url("http://[::1]:8080", "bucket"));
  }

  /** Only reads the options. */
  private static String url(String endpoint, String bucket) {
    Position none = Position.none();
    ConfigMap block =
        ConfigMap.builder(none)
            .put("endpoint", none, new ConfigText(endpoint, none))
            .put("bucket", none, new ConfigText(bucket, none))
            .build();
    return Bucket.read(ConfigFields.of(block, new Problems()), Map.of()).url();
  }
}
