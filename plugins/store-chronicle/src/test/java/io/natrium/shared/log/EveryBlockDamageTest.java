package io.natrium.shared.log;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.json.JsonObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Zeroes and garbles each disk block of a small store in turn, and deletes each file. A block costs
 * only its own messages, the server names all that is missing and uses no sequence again, and the
 * next start agrees.
 */
@Tag("slow")
class EveryBlockDamageTest {

  private static final int BLOCK = 4096;
  private static final int FRAME = 16 << 10;
  private static final List<String> STREAMS = List.of("ORDERS", "BILLS", "KV_B", "NEW");

  /** Max bytes of a record or an entry around its payload. */
  private static final int FRAMING = 56;

  @TempDir private Path directory;
  private DamagedServer server;
  private final Map<String, Long> last = new TreeMap<>();
  private final Map<String, Map<Long, JsonObject>> messages = new TreeMap<>();

  @ParameterizedTest
  @CsvSource({"file,''", "file,secret", "chronicle,''", "chronicle,secret"})
  @Timeout(900)
  void staysSmallAndIsReported(String journal, String key) throws Exception {
    try (DamagedServer opened = new DamagedServer(directory, journal, key)) {
      server = opened.start();
      fill();
      List<Object> definitions = definitions();
      Map<Path, byte[]> files = server.files();
      assertTrue(files.keySet().stream().anyMatch(file -> file.startsWith("chunks")));
      for (Path file : files.keySet()) {
        Map<Path, byte[]> damaged = new HashMap<>(files);
        for (int at = 0; at < files.get(file).length; at += BLOCK) {
          for (boolean isGarbled : List.of(false, true)) {
            String what = file + (isGarbled ? " garbled at " : " zeroed at ") + at;
            damaged.put(file, spoil(files.get(file), at, isGarbled));
            List<String> missing = startTwice(damaged, what);
            assertTrue(server.isHealthy(), what);
            assertEquals(definitions, definitions(), what);
            if (key.isEmpty()) {
              assertWithin(files.get(file), at, missing, what);
            } else {
              int bytes =
                  file.startsWith("chunks")
                      ? 2 * FRAME
                      : file.startsWith("journal") ? BLOCK + 2 * DamagedServer.PAYLOAD : 0;
              assertTrue(missing.size() <= bytes / DamagedServer.PAYLOAD, what);
            }
          }
        }
        damaged.remove(file);
        startTwice(damaged, file + " deleted");
        assertTrue(!server.isHealthy() || definitions.equals(definitions()), file + " deleted");
      }
    }
  }

  /**
   * Leaves messages in chunks, before the last checkpoint and behind it, and definitions on both
   * sides of it.
   */
  private void fill() throws Exception {
    server.stream("CREATE", "ORDERS", "");
    server.stream("CREATE", "BILLS", "");
    server.stream("CREATE", "KV_B", ",'max_msgs_per_subject':1");
    consumer("ORDERS");
    publish(7, "ORDERS", "ORDERS", "ORDERS", "KV_B");
    server.seal();
    publish(3, "BILLS", "ORDERS", "KV_B");
    server.erase("BILLS", 2);
    server.stream("CREATE", "NEW", "");
    publish(2, "ORDERS", "NEW", "KV_B");
    consumer("NEW");
    server.stream("UPDATE", "BILLS", ",'description':'changed'");
    publish(3, "ORDERS", "NEW");
    last.forEach((stream, end) -> messages.put(stream, server.messages(stream, end)));
  }

  private void consumer(String stream) {
    server.must(
        "CONSUMER.CREATE." + stream + ".C",
        "{'stream_name':'" + stream + "','config':{'durable_name':'C'}}");
  }

  private void publish(int rounds, String... streams) {
    for (int i = 0; i < rounds * streams.length; i++) {
      last.put(streams[i % streams.length], server.publish(streams[i % streams.length]));
    }
  }

  private List<Object> definitions() {
    List<Object> all = new ArrayList<>();
    for (String stream : STREAMS) {
      all.add(server.api("STREAM.INFO." + stream, "").object("config"));
      all.add(server.api("CONSUMER.INFO." + stream + ".C", "").object("config"));
    }
    return all;
  }

  private static byte[] spoil(byte[] file, int at, boolean isGarbled) {
    byte[] block = new byte[Math.min(BLOCK, file.length - at)];
    if (isGarbled) {
      new Random(at).nextBytes(block);
    }
    return ByteBuffer.wrap(file.clone()).put(at, block).array();
  }

  private static void assertWithin(byte[] file, int block, List<String> missing, String what) {
    String content = new String(file, ISO_8859_1);
    for (String payload : missing) {
      int at = content.indexOf(payload);
      assertTrue(
          at >= 0 && at - FRAMING < block + BLOCK && at + payload.length() + FRAMING > block,
          what + " cost " + payload.substring(0, 12) + " at " + at);
    }
  }

  /** Returns the payloads that are missing. */
  private List<String> startTwice(Map<Path, byte[]> files, String what) throws IOException {
    server.files(files);
    List<String> missing = missing(what);
    List<Object> report = report();
    assertEquals(missing, missing(what + ", second start"), what);
    assertEquals(report, report(), what);
    return missing;
  }

  private List<Object> report() {
    assertTrue(server.isHealthy("js-enabled-only") && server.isHealthy("js-server-only"));
    return List.of(server.isHealthy(), STREAMS.stream().map(server::lost).toList());
  }

  private List<String> missing(String what) {
    server.start();
    List<String> missing = new ArrayList<>();
    for (String stream : STREAMS) {
      if (!server.state(stream).has("last_seq")) {
        assertFalse(server.isHealthy(), what + " took " + stream);
        continue;
      }
      assertEquals(last.get(stream), server.state(stream).number("last_seq"), what + ", " + stream);
      Map<Long, JsonObject> found = server.messages(stream, last.get(stream));
      List<Long> reported = server.lost(stream);
      messages
          .get(stream)
          .forEach(
              (sequence, message) -> {
                assertEquals(message, found.getOrDefault(sequence, message), what);
                assertEquals(
                    !found.containsKey(sequence),
                    reported.contains(sequence),
                    what + ", " + stream + " " + sequence);
                if (!found.containsKey(sequence)) {
                  missing.add(DamagedServer.payload(stream, sequence));
                }
              });
    }
    return missing;
  }
}
