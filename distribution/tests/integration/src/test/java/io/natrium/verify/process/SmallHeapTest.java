package io.natrium.verify.process;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.testkit.Frame;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What clients may send to a server whose heap is smaller than all of it. */
@EnabledIf("io.natrium.verify.process.ServerUnderTest#isPackaged")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs the start script")
@Timeout(120)
@Tag("slow")
class SmallHeapTest {

  private static final int SIZE = 1_000_000;
  private static final int CLIENTS = 40;

  private final List<RawClient> clients = new ArrayList<>();
  private final byte[] payload = new byte[SIZE];
  private ServerUnderTest server;

  @TempDir private Path folder;

  private void start(String... more) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("-a", "127.0.0.1", "-p", "-1"));
    arguments.addAll(List.of(more));
    server = new ServerUnderTest(folder, "-Xmx32m", arguments);
    Arrays.fill(payload, (byte) 'x');
  }

  @AfterEach
  void end() throws IOException {
    for (RawClient client : clients) {
      client.close();
    }
    server.close();
  }

  private RawClient connect() throws Exception {
    RawClient client = RawClient.open(InetAddress.getLoopbackAddress(), server.port(), 0);
    clients.add(client);
    client.handshake("{\"verbose\":false}");
    return client;
  }

  private void assertServes() throws Exception {
    RawClient client = connect();
    client.subscribe("whole", "1");
    client.send("PUB whole " + SIZE + "\r\n");
    client.send(payload);
    client.send("\r\n");
    Frame whole = client.message();
    assertEquals(SIZE, whole.body().length);
  }

  @Test
  void shouldTakeAWholeMessageWhileManyArriveInPart() throws Exception {
    start();
    int closed = 0;
    for (int i = 0; i < CLIENTS; i++) {
      RawClient client = connect();
      try {
        client.send("PUB part " + SIZE + "\r\n");
        client.send(payload, 0, SIZE / 10 * 9);
      } catch (IOException others) { // need the memory
        closed++;
      }
    }
    assertTrue(closed < CLIENTS, "nobody may send");
    assertServes();
  }

  @Test
  void shouldTakeAWholeMessageWhileMqttPacketsArriveInPart() throws Exception {
    Path config = folder.resolve("mqtt.conf");
    Files.writeString(
        config,
        "server_name: small, jetstream { store_dir: '%s' }, mqtt { listen: \"127.0.0.1:-1\" }"
            .formatted(folder.resolve("store")));
    start("-c", config.toString());
    String listening = server.awaitLine("Listening for MQTT clients on ");
    int port = Integer.parseInt(listening.substring(listening.lastIndexOf(':') + 1));
    List<Socket> devices = new ArrayList<>();
    try {
      for (int i = 0; i < CLIENTS; i++) {
        Socket device = new Socket(InetAddress.getLoopbackAddress(), port);
        devices.add(device);
        sendPart(device, i);
      }
      assertServes();
    } finally {
      for (Socket device : devices) {
        device.close();
      }
    }
  }

  /** Signs in and begins a packet of the largest size. */
  private void sendPart(Socket device, int number) throws IOException {
    OutputStream out = device.getOutputStream();
    out.write("\u0010\16\0\4MQTT\4\2\0\74\0\2".getBytes(US_ASCII));
    out.write("%02d".formatted(number).getBytes(US_ASCII));
    assertEquals(0x20, device.getInputStream().readNBytes(4)[0]);
    try {
      out.write(new byte[] {0x30, (byte) (0x80 | SIZE & 0x7f), (byte) (0x80 | SIZE >> 7 & 0x7f)});
      out.write(SIZE >> 14);
      out.write(payload, 0, SIZE / 10 * 9);
    } catch (IOException closed) {
      assertTrue(number > 0, "nobody may send"); // others need the memory
    }
  }

  /** Blanks that the server does not pass on have it write the message anew. */
  @Test
  void shouldKeepNothingOfMessagesThatAreThrough() throws Exception {
    start();
    for (int i = 0; i < CLIENTS; i++) {
      RawClient client = connect();
      client.send(("PUB done back   " + SIZE + "\r\n").getBytes(US_ASCII));
      client.send(payload);
      client.send("\r\n");
      assertEquals(List.of(), client.flush());
    }
    assertServes();
  }

  /** Who does not wait for answers may be told that too much waits, as by nats-server. */
  @Test
  void shouldOutliveAClientThatPublishesToAStreamWithoutWaiting() throws Exception {
    start("-js", "-sd", folder.toString());
    RawClient client = connect();
    client.subscribe("answers", "1");
    String stream = "{\"name\":\"LARGE\",\"subjects\":[\"large\"]}";
    client.send("PUB $JS.API.STREAM.CREATE.LARGE answers " + stream.length() + "\r\n");
    client.send(stream + "\r\n");
    client.message();
    for (int i = 0; i < CLIENTS; i++) {
      publishLarge(client);
    }
    for (int i = 0; i < CLIENTS; i++) {
      client.message();
    }
    publishLarge(client);
    String answer = client.message().text();
    assertTrue(answer.contains("\"stream\":\"LARGE\""), answer);
  }

  private void publishLarge(RawClient client) throws IOException {
    client.send("PUB large answers " + SIZE + "\r\n");
    client.send(payload);
    client.send("\r\n");
  }
}
