package io.natrium.jetstream;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.log.FaultyJournals;
import io.natrium.shared.log.journal.FileJournals;
import io.natrium.shared.log.tool.StoreCommand;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.monitor.Monitoring;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.store.Journal;
import io.natrium.spi.store.JournalProvider;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A server without a cluster whose file streams are in several shards. */
@Timeout(60)
class FileShardsTest {

  @TempDir private Path folder;

  private StoreServer server;
  private String printed;

  @BeforeEach
  void prepare() {
    server = new StoreServer(folder.resolve("data"));
  }

  @AfterEach
  void end() {
    server.close();
  }

  /** Creates streams with one message each. */
  private void create(String... streams) {
    for (String name : streams) {
      assertFalse(server.api("STREAM.CREATE." + name, "{'name':'" + name + "'}").has("error"));
      assertEquals(1, server.ask(name, "payload of " + name).number("seq"));
    }
  }

  private void assertServed(String... streams) {
    for (String name : streams) {
      assertEquals("payload of " + name, server.payload(name, 1));
    }
  }

  private int command(String... arguments) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, UTF_8);
    int status = new StoreCommand().run(List.of(arguments), out, out);
    printed = bytes.toString(UTF_8).replace(System.lineSeparator(), "\n");
    return status;
  }

  /** The shards and the subjects of their messages, in the order of a dump. */
  private List<String> layout() {
    server.close();
    assertEquals(0, command("dump", server.store().toString()), printed);
    return printed
        .lines()
        .filter(line -> line.startsWith("shard-") || line.startsWith("MESSAGE"))
        .map(line -> line.startsWith("shard-") ? line : line.split(" ")[4])
        .toList();
  }

  private String refusal(String keys) {
    return assertThrows(RuntimeException.class, () -> server.start(keys)).getMessage();
  }

  private static List<Path> filesWith(Path directory, String text) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      List<Path> files = new ArrayList<>();
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        if (Files.readString(file, ISO_8859_1).contains(text)) {
          files.add(file);
        }
      }
      return files;
    }
  }

  @Test
  void shouldKeepEveryStreamWhileTheCountRisesAndFalls() {
    server.start("file_shards: 1");
    create("A");
    server.start("file_shards: 3");
    create("B", "C", "D");
    server.api("CONSUMER.CREATE.C.R", "{'stream_name':'C','config':{'durable_name':'R'}}");
    server.start("file_shards: 2");
    create("E", "F");

    assertServed("A", "B", "C", "D", "E", "F");
    assertEquals(1, server.api("CONSUMER.INFO.C.R", "").number("num_pending"));
    assertEquals(6, server.api("INFO", "").number("streams"));
    assertEquals(2, server.ask("C", "more").number("seq"));
    assertEquals(
        List.of("shard-0:", "A", "D", "F", "shard-1:", "B", "E", "shard-2:", "C", "C"), layout());
  }

  @Test
  void shouldCopyBetweenShards() throws Exception {
    server.start("file_shards: 2");
    create("A");
    server.api("STREAM.CREATE.M", "{'name':'M','mirror':{'name':'A'}}");
    server.start("file_shards: 2");
    server.ask("A", "second");
    StoreServer.await(() -> server.state("M").number("messages") == 2);
    assertEquals(List.of("shard-0:", "A", "A", "shard-1:", "A", "A"), layout());
  }

  @Test
  void shouldEncryptAndChangeTheKeyOfEveryShard() throws IOException {
    server.start("file_shards: 2");
    create("A", "B");
    server.start("key: first");
    server.close();
    assertEquals(List.of(), filesWith(server.store(), "payload of"));

    assertTrue(refusal("key: wrong, file_shards: 3").contains("key"));
    assertFalse(Files.exists(server.store().resolve("shard-2")));
    server.start("key: second, prev_key: first");
    server.start("key: second");
    assertServed("A", "B");
  }

  @Test
  void shouldCheckBackUpAndRepairEveryShard() throws IOException {
    server.start("file_shards: 2");
    create("A", "B");
    String store = server.store().toString();
    Path copy = Files.createDirectories(folder.resolve("copy/jetstream")).resolve("natrium");
    assertEquals(0, command("backup", store, copy.toString()), printed);
    server.ask("B", "behind the damage");
    server.close();
    Files.createDirectory(server.store().resolve("shard-5")); // as after a kill at its creation

    assertEquals(0, command("check", store), printed);
    assertTrue(printed.endsWith("total: 3 messages in 2 streams, 0 damaged segments\n"), printed);
    assertEquals(0, command("stat", store), printed);
    assertTrue(printed.matches("(?s)shard-0:.* A\n.*shard-1:.* B\n.*"), printed);
    for (Path file : filesWith(server.store(), "payload of B")) {
      String bytes = Files.readString(file, ISO_8859_1);
      Files.writeString(file, bytes.replace("payload of B", "payload of X"), ISO_8859_1);
    }
    assertEquals(1, command("check", store), printed);
    assertTrue(printed.matches("(?s).*shard-1:\nDAMAGED.*"), printed);
    command("repair", store);
    assertTrue(Files.isDirectory(server.store().resolve("shard-1/quarantine")), printed);
    command("check", store);
    assertFalse(printed.contains("DAMAGED"), printed);

    server = new StoreServer(folder.resolve("copy")).start("");
    assertServed("A", "B");
  }

  @Test
  void shouldNotStartWithAStreamInTwoShardsAndReleaseThemAll() throws IOException {
    server.start("file_shards: 2");
    create("A", "B");
    server.close();
    Path shard = server.store().resolve("shard-1");
    Path away = Files.move(shard, folder.resolve("away"));
    server.start("");
    create("B");
    server.close();
    Files.move(away, shard);

    String refusal = refusal("");
    assertTrue(refusal.contains("Stream '$G > B' is in both"), refusal);
    Files.move(shard, away);
    server.start("").api("STREAM.DELETE.B", "");
    server.close();
    Files.move(away, shard);
    server.start("");
    assertServed("A", "B");
  }

  @Test
  void shouldNotStartWithoutAShardThatItCannotOpen() throws IOException {
    server.start("file_shards: 1");
    create("A");
    server.close();
    Path blocked = Files.createFile(server.store().resolve("shard-1"));

    assertTrue(refusal("").contains("shard-1"));
    Files.delete(blocked);
    server.start("");
    assertServed("A");
  }

  /** Journals that fail in shard 1 only. */
  private static final class OneBadDisk implements ServerPlugin, JournalProvider {
    private final FaultyJournals faulty = new FaultyJournals(new FileJournals());
    private Monitoring monitoring;

    @Override
    public void declare(Declaration declaration) {
      declaration.provides(JournalProvider.class);
    }

    @Override
    public void start(PluginContext context) {
      monitoring = context.monitoring();
      context.publish(JournalProvider.class, this);
    }

    @Override
    public String kind() {
      return faulty.kind();
    }

    @Override
    public Journal open(Path directory, long segmentSize) throws IOException {
      boolean isBad = directory.getParent().endsWith("shard-1");
      return (isBad ? faulty : new FileJournals()).open(directory, segmentSize);
    }
  }

  @Test
  void shouldReportAFailedShardAndGoOnWithTheOthers() {
    OneBadDisk disk = new OneBadDisk();
    server.with("faulty", disk).start("journal: faulty, file_shards: 2");
    create("A", "B");
    disk.faulty.fail(FaultyJournals.Fault.FORCE);

    assertTrue(server.ask("B", "uncertain").has("error"));
    JsonOut health = new JsonOut();
    disk.monitoring.byName("HEALTHZ").orElseThrow().answer(MonitorRequest.EMPTY, health);
    assertTrue(health.text().contains("Input/output error"), health.text());
    assertEquals(2, server.ask("A", "more").number("seq"));
    create("C", "D");

    disk.faulty.heal();
    server.start("journal: faulty, file_shards: 2");
    assertServed("A", "B", "C", "D");
  }
}
