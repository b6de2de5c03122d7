package io.natrium.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.natrium.testkit.Await;
import io.nats.client.ObjectStore;
import io.nats.client.api.ObjectStoreConfiguration;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ObjectsTest extends HttpFixture {
  private static final String USERS =
      JETSTREAM
          + "no_auth_user: admin\nauthorization { users: [{user: admin, password: a}, {user: ann, password: old, permissions { publish { deny: [\"$JS.API.STREAM.PURGE.*\", \"$JS.API.CONSUMER.MSG.NEXT.>\"] } } }] }";
  private static final String ANN = HttpPeer.basic("ann:old");
  private static final int CHUNK = 128 << 10;

  private ObjectStore bucket;

  @BeforeEach
  void createBucket() throws Exception {
    start("", USERS);
    nats()
        .objectStoreManagement()
        .create(ObjectStoreConfiguration.builder("o").maxBucketSize(4 << 20).build());
    bucket = nats().objectStore("o");
  }

  private static String content(int size) {
    byte[] bytes = new byte[size];
    new Random(size).nextBytes(bytes);
    return new String(bytes, ISO_8859_1);
  }

  private long messages() {
    return api("STREAM.INFO.OBJ_o", "").object("state").number("messages");
  }

  private HttpPeer halfUploaded(String... headers) throws IOException {
    long before = messages();
    HttpPeer peer =
        open().begin("PUT objects/o/n", 2 * CHUNK + 1, headers).send(content(2 * CHUNK));
    Await.until("chunks are stored", () -> messages() == before + 2);
    return peer;
  }

  @Test
  void shouldShareObjectsWithAClient() throws Exception {
    for (int size : new int[] {0, 1, CHUNK, 12 * CHUNK + 5}) {
      call("PUT objects/o/a%20b/c", content(size), "Content-Type: image/svg+xml")
          .is(size == 0 ? 201 : 200);
      ByteArrayOutputStream read = new ByteArrayOutputStream();
      if (size > 0) {
        assertEquals(
            "image/svg+xml", bucket.get("a b/c", read).getHeaders().getFirst("Content-Type"));
      }
      assertEquals(content(size), read.toString(ISO_8859_1));
      assertEquals(
          "application/octet-stream",
          call("GET objects/o/a%20b/c", "").is(200).headers().get("Content-Type"));
      bucket.put("a b/c", content(size + 1).getBytes(ISO_8859_1));
      assertEquals(content(size + 1), call("GET objects/o/a%20b/c", "").is(200).body());
    }
    bucket.addLink("link", bucket.getInfo("a b/c"));
    String etag = call("GET objects/o/link", "").is(200).headers().get("ETag");
    call("GET objects/o/a%20b/c", "", "If-None-Match: " + etag).is(304);
    call("DELETE objects/o/a%20b/c", "", ANN).is(403);
    call("DELETE objects/o/a%20b/c", "", "If-Match: " + etag).is(204);
    assertNull(bucket.getInfo("a b/c"));
    assertEquals(2, messages());
    for (String missing :
        List.of("GET objects/o/link", "DELETE objects/o/none", "PUT objects/none/n")) {
      call(missing, "").is(404);
    }
  }

  @Test
  void shouldLeaveNothingOfABrokenUpload() throws Exception {
    call("PUT objects/o/n", "former").is(201);
    halfUploaded(ANN).close();
    Await.until("the chunks are purged", () -> messages() == 2);
    HttpPeer revoked = halfUploaded(ANN);
    reload("", USERS.replace("old", "new"));
    revoked.answer().is(401);
    assertEquals(2, messages());
    call("PUT objects/o/n", content(4 << 20)).is(507);
    assertEquals(2, messages());
    HttpPeer atShutdown = halfUploaded();
    server.close();
    atShutdown.answer().is(503);
    start("", USERS);
    assertEquals(2, messages());
    assertEquals("former", call("GET objects/o/n", "").is(200).body());
  }

  @Test
  void shouldKeepOnlyTheLastOfConcurrentUploads() throws Exception {
    HttpPeer onlyFirst = halfUploaded("If-None-Match: *");
    HttpPeer last = halfUploaded();
    call("PUT objects/o/n", "first").is(201);
    onlyFirst.send("a").answer().is(412);
    last.send("b").answer().is(200);
    assertEquals(4, messages());
    assertEquals(content(2 * CHUNK) + 'b', call("GET objects/o/n", "").is(200).body());
  }

  @Test
  void shouldNeverPassADamagedObjectAsWhole() throws Exception {
    HttpPeer purged = halfUploaded();
    api("STREAM.PURGE.OBJ_o", "");
    purged.send("a").answer().is(409);
    call("PUT objects/o/n", content(CHUNK + 1)).is(201);
    api("STREAM.MSG.DELETE.OBJ_o", "{'seq':5,'no_erase':true}");
    call("GET objects/o/n", "").is(409);
    call("POST streams/OBJ_o/$O.o.C." + bucket.getInfo("n").getNuid(), "?").is(200);
    assertEquals(CHUNK, call("GET objects/o/n", "").body().length());
    call("GET objects/o/n", "", "Range: bytes=" + CHUNK + '-').is(502);
    call("POST streams/OBJ_o/$O.o.M.eA==", "{\"name\":\"x\",\"nuid\":\">\"}").is(200);
    call("DELETE objects/o/x", "").is(502);
    assertEquals(4, messages());
  }

  @Test
  void shouldSendRanges() throws Exception {
    int size = 2 * CHUNK + 10;
    String content = content(size);
    String tag = call("PUT objects/o/n", content).is(201).headers().get("ETag");
    int[] edges = {0, 1, CHUNK - 1, CHUNK, size - 1};
    for (int first : edges) {
      assertEquals(
          content.substring(first),
          call("GET objects/o/n", "", "Range: bytes=" + first + '-', "If-Range: " + tag, ANN)
              .is(206)
              .body());
      for (int last : Arrays.stream(edges).filter(edge -> edge >= first).toArray()) {
        var part = call("GET objects/o/n", "", "Range: bytes=" + first + '-' + last).is(206);
        assertEquals(content.substring(first, last + 1), part.body());
        assertEquals(
            "bytes " + first + '-' + last + '/' + size, part.headers().get("Content-Range"));
      }
    }
    assertEquals(
        content.substring(size - 3), call("GET objects/o/n", "", "Range: bytes=-3").is(206).body());
    assertEquals(
        content, call("GET objects/o/n", "", "Range: bytes=0-" + "9".repeat(30)).is(206).body());
    for (String beyond : List.of(size + "-", "-0")) {
      assertEquals(
          "bytes */" + size,
          call("GET objects/o/n", "", "Range: bytes=" + beyond)
              .is(416)
              .headers()
              .get("Content-Range"));
    }
    for (String ignored :
        List.of("bytes=5-1", "bytes=0-1,5-6", "lines=1-", "bytes=1-\r\nIf-Range: \"other\"")) {
      assertEquals(content, call("GET objects/o/n", "", "Range: " + ignored).is(200).body());
    }
  }

  @Test
  void shouldKnowTheNamesAndLinksOfOtherClients() throws Exception {
    String nuid = bucket.put("ab?", "of Java".getBytes(ISO_8859_1)).getNuid();
    for (String own : List.of("", "'nuid':'" + nuid + "',")) {
      call(
              "POST streams/OBJ_o/$O.o.M.eA==",
              ("{'name':'x'," + own + "'options':{'link':{'bucket':'o','name':'ab?'}}}")
                  .replace('\'', '"'))
          .is(200);
      assertEquals("of Java", call("GET objects/o/x", "").is(200).body());
      call("DELETE objects/o/x", "", "If-Match: other").is(412);
      call("DELETE objects/o/x", "", "If-Match: " + nuid).is(204);
    }
    assertEquals("of Java", call("GET objects/o/ab%3F", "").is(200).body());
    call("PUT objects/o/ab%3F", "new").is(200);
    assertEquals(3, bucket.getInfo("ab?").getSize());
  }

  @Test
  void shouldReachVersions() throws Exception {
    nats()
        .objectStoreManagement()
        .create(
            ObjectStoreConfiguration.builder("v")
                .metadata(Map.of("natrium.versions", "3"))
                .build());
    call("PUT objects/v/n", "one").is(201);
    call("PUT objects/v/n", "two").is(200);
    assertEquals("one", call("GET objects/v/n@version=3", "").is(200).body());
    call("DELETE objects/v/n", "").is(204);
    call("PUT objects/v/n@restore=3", "").is(201);
    assertEquals("one", call("GET objects/v/n", "").is(200).body());
    call("DELETE objects/v/n@version=6", "").is(204);
    call("GET objects/v/n@version=6", "").is(404);
  }

  @Test
  void shouldNeedNoPermissionToPull() throws Exception {
    String content = content(30 * CHUNK);
    call("PUT objects/o/n", content).is(201);
    assertEquals(content, call("GET objects/o/n", "", ANN).is(200).body());
  }
}
