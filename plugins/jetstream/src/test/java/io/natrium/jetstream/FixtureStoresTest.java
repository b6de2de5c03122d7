package io.natrium.jetstream;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.OrphanConfig;
import io.natrium.jetstream.migration.ImportCommand;
import io.natrium.jetstream.repair.Salvage;
import io.natrium.shared.log.StoreContent;
import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.format.BatchHeader;
import io.natrium.shared.log.loss.LossReport;
import io.natrium.shared.log.tool.StoreBackup;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.Message;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Stores and backups of each format of Natrium and of nats-server. All have the same stream; {@code
 * record_fixture.py} has recorded them. A new format gets a new fixture, and the old ones stay.
 */
@Tag("slow")
class FixtureStoresTest {

  private static final String STREAM = "jetstream/$G/streams/S/";
  private static final String CONFIG = "{'config':{'name':'S','subjects':['s.*']},'state':{}}";

  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

  @TempDir private Path directory;

  private StoreServer server;

  @BeforeEach
  void make() {
    server = new StoreServer(directory);
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private void unpack(String fixture) throws IOException {
    try (ZipInputStream zip =
        new ZipInputStream(getClass().getResourceAsStream("stores/" + fixture + ".zip"))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        if (!entry.isDirectory()) {
          Path file = directory.resolve(entry.getName());
          Files.createDirectories(file.getParent());
          Files.copy(zip, file);
        }
      }
    }
  }

  private int importStore(String... options) {
    List<String> arguments = new ArrayList<>(List.of(options));
    arguments.add(directory.toString());
    PrintStream out = new PrintStream(printed, true, UTF_8);
    return new ImportCommand().run(arguments, out, out);
  }

  private JsonObject restore(byte[] backup) {
    String to = server.api("STREAM.RESTORE.S", CONFIG).text("deliver_subject");
    JsonObject answer = server.ask(to, "", backup);
    return answer.has("error") ? answer : server.ask(to, "");
  }

  /** Asks as the Go client does: it has a wildcard, and subscribes when it has the answer. */
  private byte[] backup() throws Exception {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    CompletableFuture<byte[]> end = new CompletableFuture<>();
    server.client().subscribe("inbox.*", null, chunk -> {});
    server.api("STREAM.SNAPSHOT.S", "{'deliver_subject':'inbox.1'}");
    server.state("S");
    server
        .client()
        .subscribe(
            "inbox.1",
            null,
            chunk -> {
              all.writeBytes(chunk.payload());
              if (chunk.payloadLength() == 0) {
                end.complete(all.toByteArray());
              }
            });
    return end.get(30, TimeUnit.SECONDS);
  }

  private void assertRecorded() {
    JsonObject state = server.state("S");
    assertEquals(53, state.number("messages"));
    assertEquals(100, state.number("last_seq"));
    assertFalse(state.has("lost"));
    for (int sequence = 1; sequence <= 100; sequence++) {
      boolean isThere = sequence <= 5 && sequence != 4 || sequence > 50 && sequence < 100;
      assertEquals(isThere ? (sequence + " ").repeat(150) : "", server.payload("S", sequence));
    }
    JsonObject consumer = server.api("CONSUMER.INFO.S.C", "");
    assertEquals(4, consumer.object("delivered").number("consumer_seq"));
    assertEquals(2, consumer.number("num_ack_pending"));
    assertEquals(1, consumer.number("num_redelivered"));
    assertEquals(50, consumer.number("num_pending"));
  }

  @ParameterizedTest
  @CsvSource({
    "natrium-1, ''",
    "natrium-1, key: new",
    "natrium-2, key: fixture",
    "release-0.5.0, ''",
    "release-0.5.0-encrypted, key: fixture",
    "release-0.6.0-encrypted, key: fixture",
    "release-0.7.0-encrypted, key: fixture"
  })
  void opensTheStoreOfEachFormat(String fixture, String keys) throws IOException {
    unpack(fixture);
    server.start(keys);
    assertRecorded();
  }

  @ParameterizedTest
  @CsvSource({"natrium-3, ''", "natrium-3, key: new", "natrium-3-encrypted, key: fixture"})
  void opensAStoreWithChunksAndRunsOfIds(String fixture, String keys) throws IOException {
    unpack(fixture);

    server.start(keys);

    assertRecorded();
    assertEquals(5000, server.state("F").number("messages"));
    assertEquals(" 2500".repeat(200), server.payload("F", 2500));
    assertEquals(7, server.ask("f", "Nats-Msg-Id: 7", new byte[0]).number("seq"));
  }

  private long pendingAfter(String ack) {
    server.client().publish(ack, new byte[0]);
    return server.api("CONSUMER.INFO.S.C", "").number("num_ack_pending");
  }

  @Test
  void takesUnmarkedAcknowledgementsOnlyOfWhatWasInFlightDuringTheUpgrade() throws Exception {
    unpack("release-0.7.0-encrypted");
    server.start("key: fixture");
    CompletableFuture<String> fifth = new CompletableFuture<>();
    server.client().subscribe("worker", null, delivery -> fifth.complete(delivery.reply()));
    server
        .client()
        .publish(Message.of("$JS.API.CONSUMER.MSG.NEXT.S.C", "worker", null, new byte[0]));
    String later = fifth.get(30, TimeUnit.SECONDS);

    server.start("key: fixture");
    Instant stored =
        Instant.parse(server.api("STREAM.MSG.GET.S", "{'seq':1}").object("message").text("time"));
    long time = Instant.EPOCH.until(stored, ChronoUnit.NANOS);
    assertEquals(3, pendingAfter(later.replaceAll("\\.0+(?=\\d)", ".")));
    assertEquals(3, pendingAfter("$JS.ACK.S.C.1.1.1." + (time + 2_000_000) + ".52"));
    assertEquals(2, pendingAfter("$JS.ACK.S.C.1.1.1." + time + ".52"));
    assertEquals(1, pendingAfter(later));
  }

  @ParameterizedTest
  @CsvSource({
    "natrium-3, '', 0",
    "natrium-3-encrypted, fixture, 0",
    "natrium-6, '', 899",
    "natrium-0.6.0, '', 899",
    "natrium-0.7.0, '', 899"
  })
  void adoptsTheQuarantinedChunksOfFormerReleases(String fixture, String key, int adopted)
      throws IOException {
    unpack(fixture);
    String keys = key.isEmpty() ? "" : "key: " + key;
    Path quarantine = Files.createDirectory(server.store().resolve("quarantine"));
    for (Path file : StoreContent.files(server.store().resolve("chunks"))) {
      Files.move(file, quarantine.resolve("chunks-" + file.getFileName()));
    }
    assertTrue(server.start(keys).state("F").has("lost"));
    server.close();
    PrintStream out = new PrintStream(printed, true, UTF_8);
    assertEquals(
        0,
        Salvage.command(Encryption.of(key), out)
            .run(List.of("repair", directory.toString()), out, out));

    assertEquals(5000, server.start(keys).state("F").number("messages"), printed::toString);
    assertEquals(" 2500".repeat(200), server.payload("F", 2500));
    assertEquals(adopted, server.state("A").number("messages"));
    assertFalse(server.state("F").has("lost"));
  }

  @ParameterizedTest
  @CsvSource({"natrium-3, ''", "release-0.5.0, ''", "release-0.5.0-encrypted, key: fixture"})
  void protectsAFormerStoreFromItsFirstStartOn(String fixture, String keys) throws IOException {
    unpack(fixture);
    server.start(keys).close();
    Path newest =
        Collections.max(
            StoreContent.files(server.store().resolve("journal")).stream()
                .filter(file -> file.getParent().endsWith("journal"))
                .toList());
    assertEquals(BatchHeader.CHECKPOINT, Files.readAllBytes(newest)[4]);
    Files.write(newest, new byte[4096], StandardOpenOption.WRITE);
    server.start(keys);
    assertRecorded();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyWarnsOfDamageThatAFormerReleaseHasQuarantined(boolean hasQuarantine) throws IOException {
    unpack("natrium-3");
    Path newest = Collections.max(StoreContent.files(server.store().resolve("journal")));
    if (hasQuarantine) {
      Files.copy(
          newest, Files.createDirectory(server.store().resolve("quarantine")).resolve("journal-1"));
    }
    StoreBackup.clear(server.store().resolve("journal"));
    server.start("").start("").close();
    assertEquals(hasQuarantine, new LossReport(server.store()).problems().isEmpty());
  }

  @ParameterizedTest
  @CsvSource({"natrium-6, ''", "natrium-6, key: new", "natrium-0.6.0, ''", "natrium-0.7.0, ''"})
  void opensAStoreWithAdoptedSegments(String fixture, String keys) throws IOException {
    unpack(fixture);
    assertEquals(6, Files.readAllBytes(server.store().resolve("STORE"))[3]);
    server.start(keys);
    assertRecorded();
    assertEquals(5000, server.state("F").number("messages"));
    assertEquals(899, server.state("A").number("messages"));
    for (int sequence = 10; sequence <= 900; sequence += 10) {
      assertEquals(
          sequence == 500 ? "" : "%5d".formatted(sequence).repeat(8000),
          server.payload("A", sequence));
    }
  }

  /** Its stream went to three replicas and back, and it has an orphan. Then it started alone. */
  @Test
  void opensTheStoreOfAServerThatHasLeftItsCluster() throws IOException {
    unpack("natrium-2-left-cluster");
    server.start("");
    assertRecorded();
    JsonObject offline = server.api("STREAM.LIST", "").object("offline");
    assertEquals(List.of(OrphanConfig.REASON), List.copyOf(offline.members().values()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"nats-server-2.14", "nats-server-2.15"})
  void importsTheStoreOfNatsServerOnce(String fixture) throws IOException {
    unpack(fixture);
    assertEquals(0, importStore(), printed::toString);
    assertEquals(1, importStore());
    server.start("");
    assertRecorded();
  }

  private void assertRefused(String keys, String remedy) {
    String text = assertThrows(RuntimeException.class, () -> server.start(keys)).getMessage();
    assertTrue(text.contains(remedy), text);
    assertFalse(Files.exists(server.store().resolve("STORE")));
  }

  @Test
  void startsBesideTheStreamsOfNatsServerOnlyOnRequest() throws IOException {
    unpack("nats-server-2.15");
    assertRefused("", "nats_server_store: import");
    Files.createDirectory(server.store());
    assertRefused("", "$G > S");
    assertRefused("nats_server_store: maybe", "refuse, ignore or import");
    assertRefused("nats_server_store: import, max_file_store: 0", "max_file_store");
    assertRefused("nats_server_store: import, key: secret", "natrium migrate");

    server.start("nats_server_store: ignore").api("STREAM.CREATE.S", "{'name':'S'}");
    assertEquals(1, server.ask("S", "new").number("seq"));
    assertEquals("new", server.start("nats_server_store: import").payload("S", 1));
    assertEquals("new", server.start("").payload("S", 1));
  }

  @ParameterizedTest
  @ValueSource(strings = {STREAM + "meta.key", "jetstream/$SYS/_js_/_meta_/tav.idx"})
  void importsNoEncryptedOrClusteredStoreAtAStart(String sign) throws IOException {
    unpack("nats-server-2.15");
    Files.createDirectories(directory.resolve(sign).getParent());
    Files.createFile(directory.resolve(sign));
    assertRefused("nats_server_store: import", "natrium migrate");
  }

  @Test
  void importsAtTheFirstStartThatSucceeds() throws IOException {
    unpack("nats-server-2.14");
    Path block = directory.resolve(STREAM + "msgs/1.blk");
    byte[] whole = Files.readAllBytes(block);
    Files.write(block, Arrays.copyOf(whole, whole.length / 2));
    assertRefused("nats_server_store: import", "--skip-damaged");
    Files.write(block, whole);
    Path interrupted = directory.resolve("jetstream/.natrium-import");
    Files.createDirectories(interrupted.resolve("natrium.new"));

    server.start("nats_server_store: import");

    assertRecorded();
    assertFalse(Files.exists(interrupted));
    assertEquals(101, server.ask("s.new", "new").number("seq"));
    assertEquals("new", server.start("nats_server_store: import").payload("S", 101));
  }

  @Test
  void importsADamagedStoreOnlyOnRequest() throws IOException {
    unpack("nats-server-2.15");
    Path block = directory.resolve(STREAM + "msgs/2.blk");
    Files.writeString(
        block, Files.readString(block, ISO_8859_1).replaceFirst("90 90", "90 91"), ISO_8859_1);
    assertEquals(1, importStore());
    assertFalse(Files.exists(server.store()));
    assertEquals(0, importStore("--skip-damaged"), printed::toString);
    assertEquals(52, server.start("").state("S").number("messages"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"meta.inf", "msgs/1.blk", "obs/C/meta.inf", "obs/C/o.dat"})
  void skipsAFileThatIsCutShortOnlyOnRequest(String name) throws IOException {
    unpack("nats-server-2.15");
    Path file = directory.resolve(STREAM + name);
    Files.write(file, Arrays.copyOf(Files.readAllBytes(file), (int) Files.size(file) / 2));

    assertEquals(1, importStore(), printed::toString);
    assertEquals(0, importStore("--skip-damaged"), printed::toString);
    assertTrue(printed.toString(UTF_8).contains("DAMAGED $G > S"), printed::toString);
    assertFalse(server.start("").api("STREAM.NAMES", "").has("error"));
  }

  @Test
  void warnsOfAMissingBlock() throws IOException {
    unpack("nats-server-2.15");
    Files.delete(directory.resolve(STREAM + "msgs/2.blk"));

    assertEquals(0, importStore(), printed::toString);
    assertTrue(printed.toString(UTF_8).contains("index counts 53 messages"), printed::toString);
  }

  @Test
  void importsNothingWhileTheFilesChange() throws IOException {
    unpack("nats-server-2.15");
    PrintStream changing =
        new PrintStream(printed, true, UTF_8) {
          @Override
          public void println(String progress) {
            assertTrue(directory.resolve(STREAM + "msgs/2.blk").toFile().setLastModified(0));
            super.println(progress);
          }
        };

    assertEquals(1, new ImportCommand().run(List.of(directory.toString()), changing, changing));
    assertTrue(printed.toString(UTF_8).contains("stop nats-server"), printed::toString);
    assertFalse(Files.exists(server.store()));
  }

  @ParameterizedTest
  @CsvSource({"nats-server-2.14, stream.tar.s2, archive", "nats-server-2.15, stream.arc.s2, tar"})
  void restoresOneFormatAndWritesTheOther(String fixture, String file, String other)
      throws Exception {
    unpack(fixture);
    server.start("nats_server_store: ignore, backup_format: " + other);
    byte[] recorded = Files.readAllBytes(directory.resolve("backup").resolve(file));
    assertEquals(
        10062,
        restore(Arrays.copyOf(recorded, recorded.length / 2)).object("error").number("err_code"));
    assertFalse(restore(recorded).has("error"));
    assertRecorded();
    byte[] own = backup();
    server.api("STREAM.DELETE.S", "");
    assertFalse(restore(own).has("error"));
    server.start("");
    assertRecorded();
  }
}
