package io.natrium.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.testkit.Await;
import io.nats.client.Connection;
import io.nats.client.api.ObjectMeta;
import io.nats.client.api.ObjectStoreConfiguration;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A reader has the only turn for a value that exceeds its socket's buffers, and another waits. */
@Tag("slow")
class SlowReadersTest extends HttpFixture {
  /** 256 kbit/s. */
  private static final int BYTES_PER_SECOND = 32_000;

  private final byte[] value = new byte[7 << 20];

  @BeforeEach
  void storeTheValue() throws Exception {
    start("max_pending: 16MB", JETSTREAM + "max_payload: 8MB");
    new Random(1).nextBytes(value);
    bucket("files", "");
    nats().jetStream().publish("$KV.files.key", value);
  }

  /** A reader that has got the head of its response. */
  private HttpPeer holder() throws IOException {
    Socket socket = new Socket();
    socket.setReceiveBufferSize(16 << 10);
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port()));
    HttpPeer peer = open(socket).begin("GET kv/files/key", 0);
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n") < 0) {
      head.append(peer.read(1));
    }
    return peer;
  }

  private void assertReadsAllAfterSlowSeconds(HttpPeer reader, int seconds) throws IOException {
    StringBuilder body = new StringBuilder();
    long start = System.nanoTime();
    for (int second = 1; second <= seconds; second++) {
      long due = start + TimeUnit.SECONDS.toNanos(second);
      Await.until("the link has carried the bytes", () -> System.nanoTime() - due >= 0);
      body.append(reader.read(BYTES_PER_SECOND));
    }
    assertIsValue(body + reader.read(value.length - body.length()));
  }

  private void assertIsValue(String body) {
    assertEquals(value.length, body.length());
    assertTrue(new String(value, ISO_8859_1).equals(body));
  }

  private HttpPeer waiter(String route) throws IOException {
    return open().begin(route, 0);
  }

  @Test
  void shouldKeepAReaderOnASlowLink() throws Exception {
    HttpPeer slow = holder();
    HttpPeer next = waiter("GET streams/KV_files");
    assertReadsAllAfterSlowSeconds(slow, 12);
    next.answer().is(200);
    assertEquals(1, next.data().number("seq"));
  }

  @Test
  void shouldCloseAReaderThatTakesNothing() throws Exception {
    HttpPeer stalled = holder();
    HttpPeer next = waiter("GET streams/KV_files");
    next.answer().is(200);
    assertEquals(1, next.data().number("seq"));
    assertTrue(stalled.read(value.length).length() < value.length);
  }

  @Test
  @Tag("long")
  void shouldNotTakeALongWaitForMissingChunks() throws Exception {
    Connection client = nats();
    client.objectStoreManagement().create(ObjectStoreConfiguration.builder("large").build());
    client
        .objectStore("large")
        .put(
            ObjectMeta.builder("one").chunkSize(value.length).build(),
            new ByteArrayInputStream(value));
    HttpPeer slow = holder();
    HttpPeer next = waiter("GET objects/large/one");
    assertReadsAllAfterSlowSeconds(slow, 33);
    assertIsValue(next.answer().is(200).body());
  }
}
