package io.natrium.shared.log;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.repair.Salvage;
import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.format.RecordFormat;
import io.natrium.shared.log.tool.StoreBackup;
import io.natrium.spi.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Damage beyond one block: what the server reports, what an operator accepts, and what a repair
 * brings back.
 */
@Tag("slow")
class RepairedDamageTest {

  private static final int LAST = 12;
  private static final List<String> STREAMS = List.of("ORDERS", "BILLS", "KV_B");

  /** The files after a third of the messages, those after all are sealed, and the messages. */
  private record Original(
      Map<Path, byte[]> early, Map<Path, byte[]> sealed, List<Map<Long, JsonObject>> messages) {}

  private static final Map<String, Original> BY_KEY = new HashMap<>();

  enum Harm {
    NEWEST_SEGMENT,
    OLD_JOURNAL,
    CONFIGURATION
  }

  @TempDir private Path directory;
  private DamagedServer server;
  private Original original;
  private String key;

  @AfterEach
  void stop() {
    server.close();
  }

  private void prepare(String storeKey) throws Exception {
    if (server != null) {
      server.close();
    }
    key = storeKey;
    server = new DamagedServer(directory, "file", key);
    if (!BY_KEY.containsKey(key)) {
      server.start().stream("CREATE", "ORDERS", "");
      server.stream("CREATE", "BILLS", ",'compression':'s2'");
      server.stream("CREATE", "KV_B", ",'max_msgs_per_subject':1");
      IntStream.range(0, LAST / 3).forEach(i -> STREAMS.forEach(server::publish));
      Map<Path, byte[]> early = server.files();
      server.start();
      IntStream.range(LAST / 3, LAST).forEach(i -> STREAMS.forEach(server::publish));
      server.seal();
      List<Map<Long, JsonObject>> messages = messages();
      BY_KEY.put(key, new Original(early, server.files(), messages));
    }
    original = BY_KEY.get(key);
    server.files(original.sealed());
  }

  private List<Map<Long, JsonObject>> messages() {
    return STREAMS.stream().map(stream -> server.messages(stream, LAST)).toList();
  }

  private void suffer(Harm harm) throws IOException {
    Path newest = server.segments().get(server.segments().size() - 1);
    switch (harm) {
      case NEWEST_SEGMENT -> Files.delete(newest);
      case OLD_JOURNAL -> {
        Map<Path, byte[]> files = new HashMap<>(original.sealed());
        files.keySet().removeIf(file -> file.startsWith("journal"));
        original.early().forEach(files::putIfAbsent);
        server.files(files);
      }
      case CONFIGURATION -> {
        byte[] bytes = Files.readAllBytes(newest);
        for (int at = 0; at + RecordFormat.HEADER < bytes.length; at += 4) {
          if (bytes[at + 8] == RecordType.STREAM.ordinal()
              && RecordFormat.stream(bytes, at) == 1
              && RecordFormat.sequence(bytes, at) == 0) {
            bytes[at + RecordFormat.HEADER] ^= 1;
          }
        }
        Files.write(newest, bytes);
      }
    }
  }

  private String command(int status, String line) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, UTF_8);
    List<String> arguments = new ArrayList<>(List.of(line.split(" ")));
    arguments.add(directory.toString());
    assertEquals(
        status,
        Salvage.command(Encryption.of(key), out).run(arguments, out, out),
        () -> bytes.toString(UTF_8));
    return bytes.toString(UTF_8);
  }

  private String repair() {
    server.close();
    return command(0, "repair");
  }

  private Map<Path, ByteBuffer> content() throws IOException {
    Map<Path, ByteBuffer> all = new HashMap<>();
    server.files().forEach((file, bytes) -> all.put(file, ByteBuffer.wrap(bytes)));
    return all;
  }

  private List<Long> exported(String stream) throws IOException {
    List<Long> sequences = new ArrayList<>();
    for (Path file : StoreContent.files(server.store.resolve("quarantine"))) {
      for (String line :
          file.toString().endsWith(".jsonl") ? Files.readAllLines(file) : List.<String>of()) {
        JsonObject message = JsonObject.read(line);
        if (message.text("stream").equals(stream)) {
          sequences.add(message.number("seq"));
          assertEquals(
              DamagedServer.payload(stream, message.number("seq")),
              new String(Base64.getDecoder().decode(message.text("data")), UTF_8));
        }
      }
    }
    return sequences;
  }

  @ParameterizedTest
  @CsvSource({"'',0", "'',3", "secret,0", "secret,3"})
  void bringsEverythingBack(String storeKey, int startsBefore) throws Exception {
    for (Harm harm : Harm.values()) {
      prepare(storeKey);
      suffer(harm);
      for (int start = 0; start < startsBefore; start++) {
        assertFalse(server.start().isHealthy(), harm.name());
        assertNotEquals(original.messages(), messages());
        assertEquals(LAST + 1 + start, server.publish("BILLS"));
        server.stream(
            "CREATE", "PASSING", ""); // must not get the number and the key of a lost stream
        server.must("STREAM.DELETE.PASSING", "");
      }
      Map<Path, ByteBuffer> before = content();
      assertTrue(command(0, "repair --dry-run").contains("ORDERS\": "), harm.name());
      assertEquals(before, content());
      String said = repair();
      for (int start = 0; start < 2; start++) {
        server.start();
        assertEquals(original.messages(), messages(), harm + said);
        assertEquals(List.of(), server.lost("ORDERS"));
        assertEquals(LAST + startsBefore, server.state("BILLS").number("messages"));
      }
      assertEquals(LAST + 1, server.publish("ORDERS"));
      assertTrue(repair().contains("nothing to repair"), harm.name());
    }
  }

  /** How files are absent for a start. */
  enum Absence {
    CHUNKS,
    ENDS_OF_CHUNKS,
    NEWEST_SEGMENT,
    WHOLE_LOG,

    /** Chunks, with a start of a release that keeps no list of missing files. */
    UNLISTED_CHUNKS,

    /** Chunks, with a repair in place of the start. */
    REPAIRED_CHUNKS
  }

  private List<Path> takeAway(Absence absence) throws IOException {
    List<Path> log = server.segments();
    List<Path> files =
        switch (absence) {
          case NEWEST_SEGMENT -> log.subList(log.size() - 1, log.size());
          case WHOLE_LOG -> log;
          default -> StoreContent.files(server.store.resolve("chunks"));
        };
    for (Path file : files) {
      if (absence == Absence.ENDS_OF_CHUNKS) {
        byte[] bytes = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(bytes, bytes.length / 2));
      } else {
        Files.delete(file);
      }
    }
    return files;
  }

  @ParameterizedTest
  @CsvSource({
    "CHUNKS,'',1",
    "CHUNKS,secret,0",
    "ENDS_OF_CHUNKS,'',1",
    "NEWEST_SEGMENT,'',1",
    "WHOLE_LOG,'',1",
    "UNLISTED_CHUNKS,'',1",
    "REPAIRED_CHUNKS,'',0"
  })
  void adoptsFilesThatComeBack(Absence absence, String storeKey, int startsBeforeRepair)
      throws Exception {
    prepare(storeKey);
    List<Path> files = takeAway(absence);
    if (absence == Absence.REPAIRED_CHUNKS) {
      repair();
    }
    server.start().stream("CREATE", "LATER", "");
    server.publish("LATER");
    assertNotEquals(original.messages(), messages());
    if (absence == Absence.UNLISTED_CHUNKS) {
      server.erase("LATER", server.publish("LATER")); // for a checkpoint without new chunks
      Files.delete(server.store.resolve("MISSING"));
    } else {
      server.start().api("STREAM.DELETE.FILLER", "");
      server.seal();
    }
    server.close();
    for (Path file : files) {
      assertTrue(absence == Absence.ENDS_OF_CHUNKS || Files.notExists(file), "a new " + file);
      Files.write(file, original.sealed().get(server.store.relativize(file)));
    }
    for (int start = 0; start < startsBeforeRepair; start++) {
      server.start();
    }

    String said = repair();

    server.start();
    assertEquals(original.messages(), messages(), said);
    assertEquals(List.of(), server.lost("ORDERS"));
    assertEquals(1, server.messages("LATER", 1).size());
    assertTrue(repair().contains("nothing to repair"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          ""     | {}                    | 5 6 7 8 9 10 11 12
          ""     | {'seq':8}             | 5 6 7
          ""     | {'filter':'ORDERS.1'} | 6 11
          ""     | {'keep':1}            | 5 6 7 8 9 10 11 12
          secret | {'filter':'ORDERS.1'} | 5 6 7 8 9 10 11 12
          """)
  void exportsWhatALaterPurgeWouldHaveRemoved(String storeKey, String purge, String sequences)
      throws Exception {
    prepare(storeKey);
    suffer(Harm.OLD_JOURNAL);
    server.start().publish("ORDERS");
    server.must("STREAM.PURGE.ORDERS", purge);
    assertTrue(Files.exists(server.store.resolve("PURGES")), "before the answer");
    server.erase("BILLS", server.publish("BILLS")); // its checkpoint drops the record of the purge

    assertTrue(repair().contains("purged since"));

    List<Long> purged = Arrays.stream(sequences.split(" ")).map(Long::valueOf).toList();
    assertEquals(purged, exported("ORDERS"));
    Set<Long> present = server.start().messages("ORDERS", LAST).keySet();
    for (long sequence = LAST / 3 + 1; sequence <= LAST; sequence++) {
      assertEquals(!purged.contains(sequence), present.contains(sequence), "at " + sequence);
    }
    assertEquals(original.messages().get(1), messages().get(1));
    assertTrue(
        key.isEmpty()
            || !Files.readString(server.store.resolve("PURGES"), ISO_8859_1).contains("ORDERS"));
  }

  @Test
  void exportsWhatALaterRollupWouldHaveRemoved() throws Exception {
    prepare("");
    suffer(Harm.OLD_JOURNAL);
    server.start().stream("UPDATE", "ORDERS", ",'allow_rollup_hdrs':true");
    server.rollUp("ORDERS.1");
    server.erase("BILLS", server.publish("BILLS"));

    repair();

    assertEquals(List.of(6L, 11L), exported("ORDERS"));
    assertEquals(LAST - 2, server.start().state("ORDERS").number("messages"));
  }

  @Test
  void erasesNoMessageOfTheQuarantineOrOfALinkedCopy(@TempDir Path copy) throws Exception {
    prepare("");
    suffer(Harm.CONFIGURATION);
    List<Path> chunks = StoreContent.files(server.store.resolve("chunks"));
    for (Path file : chunks) {
      Files.createLink(copy.resolve(file.getFileName()), file);
    }

    server.start().must("STREAM.DELETE.FILLER", "");
    server.erase("BILLS", 1);
    DamagedServer.await(() -> chunks.stream().allMatch(Files::notExists));

    for (Path file : chunks) {
      assertArrayEquals(
          original.sealed().get(server.store.relativize(file)),
          Files.readAllBytes(copy.resolve(file.getFileName())));
    }
    repair();
    server.start();
    assertEquals(original.messages().get(0), messages().get(0));
    assertEquals(LAST - 1, messages().get(1).size());
  }

  @Test
  void acceptsALossWhileTheServerRunsButNotTheNextOne() throws Exception {
    prepare("");
    assertTrue(command(0, "accept-loss").contains("no loss"));
    suffer(Harm.OLD_JOURNAL);
    assertEquals(
        LongStream.rangeClosed(LAST / 3 + 1, LAST).boxed().toList(), server.start().lost("ORDERS"));
    assertFalse(server.isHealthy());
    assertTrue(command(0, "accept-loss").contains("sequences 5 to 12"));
    DamagedServer.await(() -> server.isHealthy() && server.lost("ORDERS").isEmpty());
    assertTrue(server.start().isHealthy());
    assertEquals(List.of(), server.lost("ORDERS"));

    long next = server.publish("ORDERS");
    server.close();
    suffer(Harm.NEWEST_SEGMENT);
    assertFalse(server.start().isHealthy());
    assertEquals(List.of(next), server.lost("ORDERS"));
  }

  @ParameterizedTest
  @CsvSource({"'', stream \"$G > ORDERS\"", "secret, stream number 1"})
  void namesALostStreamUnlessTheStoreIsEncrypted(String storeKey, String name) throws Exception {
    prepare(storeKey);
    suffer(Harm.CONFIGURATION);
    server.start().start();
    assertTrue(command(0, "accept-loss").contains(name + " with its sequences up to " + LAST));
  }

  @Test
  void skipsWhatMayHaveBeenAcknowledgedIfNoNoteTells() throws Exception {
    prepare("");
    server.start().publish("ORDERS");
    server.publish("BILLS");
    server.close();
    Files.delete(server.store.resolve("LOCK"));
    for (Path file : server.segments()) {
      Files.writeString(
          file, Files.readString(file, ISO_8859_1).replace("<ORDERS13>", "<garbled!>"), ISO_8859_1);
    }
    assertFalse(server.start().isHealthy());
    assertTrue(server.lost("ORDERS").contains(LAST + 1L));
    assertTrue(server.start().publish("ORDERS") > LAST + 1);
    assertEquals(LAST + 2, server.publish("BILLS"));
  }

  @Test
  void namesWhatIsLostBeforeTheRemovalOfALostMessage() throws Exception {
    prepare("");
    server.start().publish("ORDERS");
    server.must(
        "STREAM.MSG.DELETE.ORDERS", "{'no_erase':true,'seq':" + server.publish("ORDERS") + "}");
    server.close();
    for (Path file : server.segments()) {
      Files.writeString(
          file, Files.readString(file, ISO_8859_1).replace("<ORDERS1", "<garbled"), ISO_8859_1);
    }
    assertEquals(List.of(LAST + 1L), server.start().lost("ORDERS"));
  }

  @Test
  void learnsOfALostCheckpointFromItsChunks() throws Exception {
    for (Harm harm : List.of(Harm.NEWEST_SEGMENT, Harm.OLD_JOURNAL)) {
      prepare("");
      suffer(harm);
      Files.delete(server.store.resolve("LOCK"));
      assertFalse(server.start().isHealthy(), harm.name());
      assertTrue(server.publish("ORDERS") > LAST);
    }
  }

  @Test
  void missesAShardOnlyIfItHadStreams() throws Exception {
    key = "";
    server = new DamagedServer(directory, "file, file_shards: 3", key).start();
    server.stream("CREATE", "FIRST", "");
    server.stream("CREATE", "SECOND", "");
    server.close();
    StoreBackup.clear(server.store.resolve("shard-2"));
    assertTrue(server.start().isHealthy());
    server.close();
    Path segment = StoreContent.files(server.store.resolve("shard-1/journal")).get(0);
    byte[] content = Files.readAllBytes(segment);
    StoreBackup.clear(server.store.resolve("shard-1"));
    assertTrue(command(1, "check").contains("shard-1, which had streams"));
    assertFalse(server.start().start().isHealthy());
    command(0, "accept-loss");
    assertTrue(server.start().isHealthy());

    server.stream("CREATE", "THIRD", "");
    server.close();
    Files.write(segment, content, StandardOpenOption.CREATE_NEW);
    assertTrue(server.start().isHealthy());
    Path kept = StoreContent.files(server.store.resolve("shard-1/quarantine")).get(0);
    assertArrayEquals(content, Files.readAllBytes(kept));
  }

  /** A former release has left a quarantine but no report, and sequences are used again. */
  @Test
  void exportsWhatConflictsWithLaterMessages() throws Exception {
    prepare("");
    Map<Path, byte[]> files = new HashMap<>(original.early());
    original
        .sealed()
        .forEach(
            (file, bytes) -> {
              if (file.startsWith("chunks")) {
                files.put(Path.of("quarantine", "chunks-" + file.getFileName()), bytes);
              }
            });
    server.files(files);
    assertTrue(server.start().isHealthy());
    assertEquals(5, server.ask("ORDERS.0", "later").number("seq"));
    assertEquals(5, server.ask("KV_B.0", "later").number("seq"));
    List<Map<Long, JsonObject>> live = messages();
    assertTrue(repair().contains("may return"));

    assertEquals(LAST, server.start().state("ORDERS").number("messages"));
    assertEquals(live.get(0).get(5L), messages().get(0).get(5L));
    assertEquals(live.get(2), messages().get(2));
    assertEquals(List.of(5L), exported("ORDERS"));
    assertEquals(List.of(8L, 9L, 10L, 11L, 12L), exported("KV_B"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "secret"})
  void leavesErasedMessagesDeletedStreamsAndReplacedValuesGone(String storeKey) throws Exception {
    prepare(storeKey);
    suffer(Harm.OLD_JOURNAL);
    server.start().must("STREAM.DELETE.BILLS", "");
    server.stream("CREATE", "BILLS", "");
    long newer = server.publish("KV_B");
    server.erase("ORDERS", 2);
    repair();

    assertEquals(0, server.start().state("BILLS").number("messages"));
    assertEquals(LAST - 1, server.state("ORDERS").number("messages"));
    assertEquals(Set.of(9L, 10L, 11L, 12L, newer), server.messages("KV_B", newer).keySet());
    assertEquals(List.of(), exported("ORDERS"));
    assertFalse(StoreContent.has(server.store, "\"subject\":\"BILLS"));
  }

  @Test
  void exportsALostStreamWhoseNameIsTakenAndAsksForTheKey() throws Exception {
    prepare("secret");
    suffer(Harm.CONFIGURATION);
    server.start().stream("CREATE", "ORDERS", "");
    server.close();
    key = "";
    assertTrue(command(1, "repair").contains("NATRIUM_STORE_KEY"));
    key = "secret";
    assertTrue(repair().contains("another stream has its name"));
    assertEquals(LAST, exported("ORDERS").size());
    assertEquals(0, server.start().state("ORDERS").number("messages"));
  }
}
