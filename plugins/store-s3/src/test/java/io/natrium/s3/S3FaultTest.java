package io.natrium.s3;

import static io.natrium.s3.Stores.await;
import static io.natrium.s3.Stores.failure;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigText;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.Problems;
import io.natrium.spi.store.ArchiveStore;
import io.natrium.spi.store.ConditionalWrites.Version;
import io.natrium.testkit.LogLines;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The client against a server that gives prepared answers. */
@Timeout(60)
@Tag("slow")
class S3FaultTest {
  private static final byte[] ABC = "abc".getBytes(UTF_8);
  private static final String ETAG_OF_ABC = "\"900150983cd24fb0d6963f7d28e17f72\"";
  private static final Optional<Version> OLD = Optional.of(new Version("old", "v1"));

  private final Stores stores = new Stores();
  private final BlockingQueue<HttpHandler> answers = new LinkedBlockingQueue<>();
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private final List<Headers> uploads = new CopyOnWriteArrayList<>();
  private volatile boolean rejectsProbes = true;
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
          String condition = exchange.getRequestHeaders().getFirst("If-Match");
          if (rejectsProbes && String.valueOf(condition).contains("0".repeat(32))) {
            send(exchange, 412, 0, "");
            return;
          }
          String token = exchange.getRequestHeaders().getFirst("x-amz-security-token");
          requests.add(exchange.getRequestURI() + " " + token + " " + body);
          if (exchange.getRequestMethod().equals("PUT")) {
            uploads.add(exchange.getRequestHeaders());
          }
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

  @Test
  void takesUnderscoresAndEndpointsWithAPath() throws Exception {
    assertEquals("https://s3.amazonaws.com/a_b/", url("https://s3.amazonaws.com", "a_b"));
    assertEquals("https://example.com/v1/s3/a_b/", url("https://example.com:443/v1/s3/", "a_b"));
    answer(204, "");
    await(
        open("access_key=a", "secret_key=b", "endpoint=" + endpoint + "/s3", "bucket=a_b")
            .delete("c"));
    assertEquals(List.of("/s3/a_b/c null "), requests);
  }

  @Test
  void rejectsWrongOptions() {
    for (String path : List.of("/../a", "/a?b", "//", "/a#b", "/a b")) {
      assertRejected("endpoint is a URL", "endpoint=" + endpoint + path);
    }
    assertRejected("needs path_style", "bucket=a_b", "path_style=false");
    assertRejected("server_side_encryption is", "server_side_encryption=aes");
    assertRejected("kms_key_id needs", "server_side_encryption=AES256", "kms_key_id=a");
    assertRejected("kms_key_id is", "server_side_encryption=aws:kms", "kms_key_id=a\nb");
  }

  private void assertRejected(String reason, String... options) {
    String text = assertThrows(IOException.class, () -> open(options)).getMessage();
    assertTrue(text.contains(reason), text);
  }

  private void error(int status, String code) {
    answer(status, "<Error><Code>" + code + "</Code></Error>");
  }

  private void stored() {
    answer(200, "", "ETag", ETAG_OF_ABC);
  }

  /** A header of each upload so far, with a hyphen for none. */
  private List<String> sent(String header) {
    return uploads.stream()
        .map(it -> Objects.requireNonNullElse(it.getFirst(header), "-"))
        .toList();
  }

  @Test
  void sendsAChecksumAndAsksForEncryption() throws Exception {
    stored();
    await(store.put("a", ABC));
    stored();
    await(open("access_key=a", "secret_key=b", "server_side_encryption=AES256").put("a", ABC));
    store =
        open(
            "access_key=a", "secret_key=b", "server_side_encryption=aws:kms", "kms_key_id=alias/k");
    answer(200, "", "ETag", "0".repeat(32), "x-amz-server-side-encryption", "aws:kms");
    assertTrue(await(replace(OLD)));
    assertEquals(Set.of("kAFQmDzST7DWlj99KOF/cg=="), Set.copyOf(sent("Content-MD5")));
    assertEquals(List.of("-", "AES256", "aws:kms"), sent("x-amz-server-side-encryption"));
    assertEquals(List.of("-", "-", "alias/k"), sent("x-amz-server-side-encryption-aws-kms-key-id"));
    assertEquals(3, requests.size());
  }

  @Test
  void takesAnErrorDocumentForAFailureUnlessItIsAnObject() throws Exception {
    error(200, "InternalError");
    error(200, "KMS.DisabledException");
    assertEquals("status 200 KMS.DisabledException", failure(store.put("a", ABC)));
    error(200, "AccessDenied");
    assertEquals("status 200 AccessDenied", failure(store.delete("a")));
    error(200, "InternalError");
    assertTrue(await(store.get("a", 0, 100)).isPresent());
  }

  @Test
  void readsAnUploadBackThatNoEtagConfirms() throws Exception {
    byte[] content = "a".repeat(5000).getBytes(UTF_8);
    answer(200, "<html>Welcome</html>");
    error(404, "NoSuchKey");
    assertTrue(failure(store.put("a", content)).endsWith("does not store it"));
    answer(200, "", "ETag", ETAG_OF_ABC);
    answer(200, "b" + "a".repeat(4999));
    assertTrue(failure(store.put("a", content)).endsWith("returns other content"));
    answer(200, "", "ETag", "opaque");
    answer(206, "a".repeat(4096), "Content-Range", "bytes 904-4999/5000");
    await(store.put("a", content));
    assertTrue(answers.isEmpty());
  }

  private CompletionStage<Boolean> replace(Optional<Version> expected) {
    return store.conditionalWrites().orElseThrow().replace("a", expected, "abc");
  }

  private void rejectTheRightEtag() {
    error(412, "PreconditionFailed");
    answer(200, "old", "ETag", "\"v1\"");
  }

  @Test
  void tellsALostRaceFromAFailure() throws Exception {
    error(412, "PreconditionFailed");
    assertFalse(await(replace(Optional.empty())));
    error(412, "PreconditionFailed");
    answer(200, "new", "ETag", "\"v2\"");
    assertFalse(await(replace(OLD)));
    error(409, "ConditionalRequestConflict");
    assertFalse(await(replace(OLD)));
    error(404, "NoSuchKey");
    assertFalse(await(replace(OLD)));
    error(404, "NoSuchBucket");
    assertEquals("status 404 NoSuchBucket", failure(replace(OLD)));
    assertEquals(List.of("*", "-", "-", "-", "-"), sent("If-None-Match"));
    assertEquals(List.of("-", "\"v1\"", "\"v1\"", "\"v1\"", "\"v1\""), sent("If-Match"));
  }

  @Test
  void dropsOnlyTheConditionThatIsNotImplementedAndWarnsOnce(@TempDir Path folder)
      throws Exception {
    try (LogLines log = new LogLines(folder)) {
      error(501, "NotImplemented");
      for (Optional<Version> expected : List.of(OLD, OLD, Optional.<Version>empty())) {
        stored();
        assertTrue(await(replace(expected)));
      }
      assertEquals(List.of("\"v1\"", "-", "-", "-"), sent("If-Match"));
      assertEquals(List.of("-", "-", "-", "*"), sent("If-None-Match"));
      log.await("does not implement If-Match");
      assertEquals(1, log.lines().stream().filter(line -> line.contains("store-s3")).count());
    }
  }

  @Test
  void probesEachConditionUntilItKnowsWhetherThatIsIgnored(@TempDir Path folder) throws Exception {
    rejectsProbes = false;
    try (LogLines log = new LogLines(folder)) {
      stored();
      error(412, "PreconditionFailed");
      assertTrue(await(replace(Optional.empty())));
      stored();
      assertTrue(await(replace(Optional.empty())));
      stored();
      error(403, "AccessDenied");
      assertTrue(await(replace(OLD)));
      stored();
      stored();
      assertTrue(await(replace(OLD)));

      log.await("ignores If-Match");
      assertEquals(List.of("*", "*", "*", "-", "-", "-", "-"), sent("If-None-Match"));
    }
  }

  @Test
  void keepsTheConditionIfSomethingElseIsNotImplemented() throws Exception {
    error(501, "NotImplemented");
    error(501, "NotImplemented");
    assertEquals("status 501 NotImplemented", failure(replace(OLD)));
    stored();
    assertTrue(await(replace(OLD)));
    assertEquals(List.of("\"v1\"", "-", "\"v1\""), sent("If-Match"));
  }

  @Test
  void writesWithoutAConditionIfTheEtagIsMissingOrWeak() throws Exception {
    for (String etag : List.of("", "W/\"v1\"")) {
      answer(200, "old", "ETag", etag);
      stored();
      assertTrue(await(replace(await(store.conditionalWrites().orElseThrow().read("a")))));
    }
    assertEquals(List.of("-", "-"), sent("If-Match"));
  }

  @Test
  void learnsToLeaveTheQuotesOut() throws Exception {
    rejectTheRightEtag();
    stored();
    assertTrue(await(replace(OLD)));
    stored();
    assertTrue(await(replace(OLD)));
    assertEquals(List.of("\"v1\"", "v1", "v1"), sent("If-Match"));
  }

  @Test
  void goesOnIfNoFormOfTheRightEtagMatches() throws Exception {
    rejectTheRightEtag();
    rejectTheRightEtag();
    stored();
    assertTrue(await(replace(OLD)));
    stored();
    assertTrue(await(replace(OLD)));
    assertEquals(List.of("\"v1\"", "v1", "-", "\"v1\""), sent("If-Match"));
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
