package io.natrium.shared.log;

import static io.natrium.jetstream.StoreServer.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.StoreServer;
import io.natrium.shared.log.encryption.KeyFiles;
import io.natrium.shared.log.tool.StoreCommand;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the files of a server show, and what they do not. */
class AtRestTest {

  private StoreServer server;

  @BeforeEach
  void make(@TempDir Path directory) {
    server = new StoreServer(directory);
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"key: k", "key: k, cipher: chacha"})
  void showsNoNameSubjectHeaderOrPayload(String keys) throws IOException {
    server.start(keys).api("STREAM.CREATE.private", "{'name':'private'}");
    server.api(
        "CONSUMER.CREATE.private.private",
        "{'stream_name':'private','config':{'durable_name':'private'}}");
    server.ask("private", "Kind: private", "private".getBytes(UTF_8));
    server.ask("private", "");
    server.start(keys);
    assertFalse(StoreContent.has(server.store(), "private"));
    assertEquals("private", server.payload("private", 1));
    assertEquals("", server.payload("private", 2));
    assertEquals(2, server.api("CONSUMER.INFO.private.private", "").number("num_pending"));
  }

  @Test
  void destroysTheKeyOfADeletedStream() throws Exception {
    server.start("key: k").api("STREAM.CREATE.A", "{'name':'A'}");
    KeyFiles keys = new KeyFiles(server.store());
    Set<Integer> before = keys.ids();
    server.api("STREAM.CREATE.B", "{'name':'B'}");
    server.ask("A", "stays");
    server.ask("B", "goes");
    server.api("STREAM.DELETE.B", "");
    await(() -> keys.ids().equals(before));
    server.start("key: k").api("STREAM.CREATE.B", "{'name':'B'}");
    server.ask("B", "new");
    server.start("key: k");
    assertEquals("stays", server.payload("A", 1));
    assertEquals("new", server.payload("B", 1));
  }

  @Test
  void erasesOverARestartAndBringsNoReplacedValueBack() throws Exception {
    server
        .start("")
        .api("STREAM.CREATE.S", "{'name':'S','subjects':['s.*'],'max_msgs_per_subject':1}");
    server.ask("s.other", ""); // keeps the segment
    server.ask("s.key", "replaced");
    server.ask("s.key", "private");
    server.api("STREAM.MSG.DELETE.S", "{'seq':3}");
    server.start("");
    await(() -> !StoreContent.has(server.store(), "private"));
    assertEquals(1, server.start("").state("S").number("messages"));
  }

  @Test
  void compressesWhileTheStreamSaysSo() throws IOException {
    server.start("").api("STREAM.CREATE.S", "{'name':'S','compression':'s2'}");
    server.ask("S", "a".repeat(1000));
    server.api("STREAM.UPDATE.S", "{'name':'S','compression':'none'}");
    server.ask("S", "b".repeat(1000));
    assertEquals(2 * 1031, server.start("").state("S").number("bytes"));
    assertFalse(StoreContent.has(server.store(), "a".repeat(100)));
    assertTrue(StoreContent.has(server.store(), "b".repeat(1000)));
    assertEquals("a".repeat(1000), server.payload("S", 1));
  }

  @Test
  void namesLostMessagesAndOutlivesDamageToANewConfiguration() throws Exception {
    server.start("").api("STREAM.CREATE.S", "{'name':'S'}");
    List.of("first", "second", "third").forEach(text -> server.ask("S", text));
    server.close();
    damage("retention");
    server.start("").ask("S", "fourth");
    server.close();
    new StoreCommand().run(List.of("repair", server.store().toString()), System.out, System.out);
    server.start("scrub_interval: '50ms'");
    // The start soon copies the repaired messages into a chunk, so only newer ones depend on a
    // segment.
    List.of("fifth", "sixth").forEach(text -> server.ask("S", text));
    damage("fifth");
    await(() -> server.state("S").has("lost"));
    assertEquals("third", server.payload("S", 3));
    assertEquals("sixth", server.payload("S", 6));
  }

  /** Changes the first place in each segment where a text stands. */
  private void damage(String text) throws IOException {
    for (Path file : StoreContent.files(server.store())) {
      if (!file.toString().endsWith(".seg")) {
        continue;
      }
      int at = Files.readString(file, ISO_8859_1).indexOf(text);
      if (at >= 0) {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
          channel.write(ByteBuffer.allocate(1), at);
        }
      }
    }
  }
}
