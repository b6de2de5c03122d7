package io.natrium.s3;

import static io.natrium.s3.Stores.await;
import static io.natrium.s3.Stores.failure;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.github.davidmoten.aws.lw.client.ResponseInputStream;
import io.natrium.shared.http.ProxyOption;
import io.natrium.testkit.Authority;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.net.ServerSocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Slow, stalled and untrusted connections. The sleeps of the server set the rate of its link. */
@Timeout(60)
@Tag("slow")
class ConnectionTest {
  private static final int PIECE = 32 << 10;

  private final Stores stores = new Stores();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Closeable> sockets = new CopyOnWriteArrayList<>();
  private final Uplink uplink = new Uplink();
  private Requests requests = stores.requests(Requests.BASE_LIMIT);
  private ServerSocketFactory listeners = ServerSocketFactory.getDefault();
  private String caFile = "";
  private String endpoint;
  @TempDir private Path folder;

  private interface Peer {
    void serve(Socket socket) throws IOException, InterruptedException;
  }

  @AfterEach
  void stop() throws IOException {
    threads.shutdownNow();
    for (Closeable socket : sockets) {
      socket.close();
    }
    stores.close();
  }

  /** The peer gets each connection after the head of its request. */
  private void listen(Peer peer) throws IOException {
    ServerSocket listener = listeners.createServerSocket(0, 0, InetAddress.getByName("127.0.0.1"));
    sockets.add(listener);
    endpoint = (caFile.isEmpty() ? "http" : "https") + "://127.0.0.1:" + listener.getLocalPort();
    threads.submit(
        () -> {
          while (true) {
            Socket socket = listener.accept();
            sockets.add(socket);
            threads.submit(
                () -> {
                  skipHead(socket);
                  peer.serve(socket);
                  return null;
                });
          }
        });
  }

  private static void skipHead(Socket socket) throws IOException {
    DataInputStream in = new DataInputStream(socket.getInputStream());
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n") < 0) {
      head.append((char) in.readUnsignedByte());
    }
  }

  private static void respond(Socket socket, int length) throws IOException {
    String head = "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: " + length + "\r\n\r\n";
    socket.getOutputStream().write(head.getBytes(UTF_8));
  }

  private static void drip(Socket socket, int bytes) throws IOException, InterruptedException {
    for (int i = 0; i < bytes; i++) {
      socket.getOutputStream().write('a');
      Thread.sleep(20);
    }
  }

  private void useTls(String host) throws Exception {
    Authority authority = Authority.create("ca");
    listeners = authority.client(authority.issue("server", host)).getServerSocketFactory();
    caFile = authority.write(folder, "ca").toString();
  }

  /** One attempt. */
  private ResponseInputStream exchange(String method, byte[] body, int timeoutMillis)
      throws IOException {
    return new Http(Http.newClient(ProxyOption.jvm(), caFile), requests, uplink)
        .request(
            URI.create(endpoint).toURL(), method, Map.of(), body, timeoutMillis, timeoutMillis);
  }

  private String refusal(String method, byte[] body, int timeoutMillis) {
    return Refusal.describe(
        assertThrows(IOException.class, () -> exchange(method, body, timeoutMillis)));
  }

  @Test
  void waitsForAnUploadToLeaveTheBuffers() throws Exception {
    int pieces = 64;
    listen(
        socket -> {
          for (int i = 0; i < pieces; i++) {
            socket.getInputStream().skipNBytes(PIECE);
            Thread.sleep(25);
          }
          respond(socket, 0);
        });
    assertEquals(200, exchange("PUT", new byte[pieces * PIECE], 1000).statusCode());
  }

  @Test
  void waitsForASlowDownload() throws Exception {
    listen(
        socket -> {
          respond(socket, 70);
          drip(socket, 70);
        });
    assertEquals(70, Http.body(exchange("GET", null, 1000)).length);
  }

  @Test
  void endsADownloadThatFallsSilent() throws Exception {
    listen(socket -> respond(socket, 1));
    assertEquals(Watchdog.SILENT, refusal("GET", null, 100));
  }

  @Test
  void endsAHeadThatDrips() throws Exception {
    listen(
        socket -> {
          socket.getOutputStream().write("HTTP/1.1 200 OK\r\nServer: ".getBytes(UTF_8));
          drip(socket, 100_000);
        });
    assertEquals(Watchdog.SILENT, refusal("GET", null, 200));
  }

  @Test
  void endsABodyThatDrips() throws Exception {
    requests = stores.requests(Duration.ofMillis(200));
    listen(
        socket -> {
          respond(socket, 100_000);
          drip(socket, 100_000);
        });
    assertEquals(Watchdog.OVERDUE, refusal("GET", null, 10_000));
  }

  @Test
  void endsAStalledUploadSoonOnAFastLinkAndThenAssumesASlowOne() throws Exception {
    listen(socket -> {});
    uplink.carried(16 << 20, 10);
    assertEquals(Watchdog.SILENT, refusal("PUT", new byte[16 << 20], 100));
    assertEquals(new Uplink().drainMillis(1 << 20), uplink.drainMillis(1 << 20));
  }

  @Test
  void endsAStalledUploadOverTls() throws Exception {
    useTls("127.0.0.1");
    listen(socket -> {});
    uplink.carried(16 << 20, 10);
    assertEquals(
        Watchdog.SILENT, await(requests.run(() -> refusal("PUT", new byte[16 << 20], 1000))));
  }

  @Test
  void uploadsWhileDownloadsHangAndEndsThose() throws Exception {
    requests = stores.requests(Duration.ofMillis(100));
    CompletableFuture<Boolean> never = new CompletableFuture<>();
    CompletionStage<Boolean> hanging = requests.download(1, never::get);
    CompletionStage<Boolean> queued = requests.download(1, never::get);
    // Its size lets the upload outlast them.
    assertEquals(Watchdog.OVERDUE, await(requests.upload(1 << 20, () -> failure(queued))));
    assertEquals(Watchdog.OVERDUE, failure(hanging));
  }

  @Test
  void saysWhatIsWrongWithACertificate() throws Exception {
    useTls("other.example.com");
    listen(socket -> respond(socket, 0));
    assertEquals(
        "the server's certificate is for another host name; check endpoint and path_style",
        refusal("GET", null, 10_000));
    caFile = Authority.create("other").write(folder, "other").toString();
    assertEquals(
        "the server's certificate is from an unknown CA; check ca_file",
        refusal("GET", null, 10_000));
  }

  @Test
  void namesNoHostThatCannotBeResolved() {
    assertEquals(
        "the host name cannot be resolved",
        Refusal.describe(new UnknownHostException("s3.example.com")));
  }
}
