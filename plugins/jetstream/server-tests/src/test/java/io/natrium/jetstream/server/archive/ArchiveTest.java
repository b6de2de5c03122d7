package io.natrium.jetstream.server.archive;

import static io.natrium.jetstream.server.archive.ArchivedStream.EVERYTHING;
import static io.natrium.jetstream.server.archive.ArchivedStream.await;
import static io.natrium.jetstream.server.archive.ArchivedStream.code;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.server.archive.MemoryArchive.Fate;
import io.natrium.junit.ServerUnderTest;
import io.natrium.spi.json.JsonObject;
import io.nats.client.JetStreamSubscription;
import io.nats.client.Message;
import io.nats.client.impl.Headers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Streams with an archive on a single server. */
@Timeout(120)
@Tag("slow")
class ArchiveTest {
  private final MemoryArchive cold = new MemoryArchive();
  private ServerUnderTest server;
  private ArchivedStream stream;

  private void start(String options) throws Exception {
    server =
        ServerUnderTest.with("jetstream { store_dir: \"${SERVER_DIR}\"\n" + options + "\n}")
            .withJetStream()
            .plugin("cold", cold::plugin)
            .start();
    stream = new ArchivedStream(server.url());
  }

  private void fill(int count) throws Exception {
    start("");
    stream.create(EVERYTHING, "");
    stream.publish(count, 200);
    stream.awaitArchived(cold);
  }

  @AfterEach
  void stop() throws Exception {
    stream.close();
    server.close();
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> all = Files.walk(server.directory().resolve("jetstream"))) {
      return all.filter(file -> Files.isRegularFile(file) && !file.endsWith("LOCK")).toList();
    }
  }

  private boolean isOnDisk(String text) {
    try {
      for (Path file : files()) {
        if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
          return true;
        }
      }
      return false;
    } catch (IOException | UncheckedIOException changing) {
      return true;
    }
  }

  private int storeVersion() throws IOException {
    return Files.readAllBytes(server.directory().resolve("jetstream/natrium/STORE"))[3];
  }

  @ParameterizedTest
  @CsvSource({
    "'', none",
    "'key: secret, sync_interval: \"2m\"', s2",
    "'key: secret, cipher: chacha', none"
  })
  void servesArchivedMessagesAlsoAfterARestart(String options, String codec) throws Exception {
    cold.chunkSize = 1 << 20;
    start(options);
    String more = ",'compression':'" + codec + "'";
    stream.create("", more);
    stream.publish(6000, 300);
    JsonObject before = stream.state();
    assertFalse(before.has("archive"));
    assertEquals(3, storeVersion());
    stream.update(EVERYTHING, more);
    stream.awaitArchived(cold);
    assertEquals(5, storeVersion());
    assertEquals(before.number("bytes"), stream.archive().number("remote_bytes"));
    assertEquals(options.isEmpty(), cold.contains("<77>xxxxxx") || cold.contains("allow_direct"));
    server.restart();
    assertEquals(0, cold.gets.get());
    assertEquals(before.text("first_ts"), stream.state().text("first_ts"));
    stream.assertGets(3000);
    assertEquals(1, cold.gets.get());
    stream.assertWhole();
  }

  @Test
  @Tag("long")
  void keepsWhatThePolicySaysAndGoesOnWithoutTheKeys() throws Exception {
    start("");
    stream.create("'natrium.archive':'cold','natrium.local_bytes':'100KB'", "");
    stream.publish(2000, 200);
    await("the excess", () -> stream.archive().number("local_bytes") <= 100 << 10);
    assertTrue(stream.archive().number("local_bytes") > 99 << 10);
    stream.update("'natrium.archive':'cold','natrium.local_age':'50ms'", "");
    stream.awaitArchived(cold);
    stream.update("", "");
    stream.publish(1000, 200);
    stream.assertWhole();
    assertEquals(2000, cold.names("chunk").stream().mapToLong(ArchiveTest::last).max().orElse(0));
    stream.purgeBefore(2001);
    await("an empty archive", () -> cold.ofStreams().isEmpty());
    assertFalse(stream.state().has("archive"));
    stream.assertWhole();
  }

  private static long last(String chunk) {
    return Long.parseLong(chunk.substring(chunk.indexOf("chunk")).split("-", -1)[2]);
  }

  @Test
  void rejectsWrongMetadataAndAccountsThatMayNotArchive() throws Exception {
    start("");
    for (String metadata :
        List.of(
            "'natrium.archive':'warm'",
            "'natrium.archive':'../cold'",
            "'natrium.local_age':'1h'",
            "'natrium.archive':'cold','natrium.local_age':'soon'",
            "'natrium.archive':'cold','natrium.local_age':'-1s'",
            "'natrium.archive':'cold','natrium.local_bytes':'999999999999TB'")) {
      assertEquals(10052, code(stream.configure("CREATE", metadata, "")), metadata);
    }
    assertEquals(10052, code(stream.configure("CREATE", EVERYTHING, ",'storage':'memory'")));
    cold.accounts = Map.of("OTHER", -1L);
    assertEquals(10052, code(stream.configure("CREATE", EVERYTHING, "")));
    assertEquals(Map.of(), cold.objects);
  }

  @Test
  @Tag("long")
  void stopsAtTheLimitOfTheAccount() throws Exception {
    cold.accounts = Map.of("$G", 100_000L);
    start("");
    stream.create(EVERYTHING, "");
    stream.publish(3000, 200);
    await("the limit", () -> stream.archive().text("error").contains("limit"));
    assertTrue(stream.archive().number("stored_bytes") < 100_000 + 2 * MemoryArchive.CHUNK);
    cold.accounts = Map.of("$G", -1L);
    stream.awaitArchived(cold);
  }

  @Test
  void makesRoomInAStoreThatIsSmallerThanTheDefaultOfLocalBytes() throws Exception {
    start("max_file_store: 1MB");
    stream.create("'natrium.archive':'cold'", "");
    stream.publish(300, 10_000);
    await("uploads", () -> stream.archive().number("remote_bytes") > 2_000_000);
    stream.publish(10, 10_000);
    stream.assertWhole();
  }

  @Test
  void refusesPublishesWhenTheDiskFillsDuringAnOutage() throws Exception {
    start("max_file_store: 1MB");
    stream.create(EVERYTHING, ",'max_bytes':1000000000");
    stream.publish(300, 10_000);
    cold.all(Fate.FAILS);
    byte[] large = new byte[100_000];
    await(
        "error 10023",
        () ->
            new String(stream.client().request("s.x", large).get().getData(), UTF_8)
                .contains("10023"));
    await("the report", () -> stream.archive().text("error").contains("503"));
    // The first upload can fail before the review that counts the later messages.
    await("the lag", () -> stream.archive().number("lag_bytes") > 500_000);
    cold.resume();
    stream.api("STREAM.PURGE.S", "{'filter':'s.x'}");
    stream.publish(300, 10_000);
    stream.awaitArchived(cold);
    stream.assertWhole();
  }

  @Test
  void delaysOnlyReadersOfArchivedMessagesWhileTheArchiveHangs() throws Exception {
    fill(2000);
    cold.all(Fate.HANGS);
    server.restart();
    stream.state();
    JetStreamSubscription consumer = stream.subscribe("S", "s.>");
    consumer.pullNoWait(1);
    await("a read", () -> cold.gets.get() > 0);
    stream.publish(100, 10);
    stream.assertGets(2050);
    stream.delete(1500, false);
    stream.delete(1501, true);
    assertEquals(0, consumer.getConsumerInfo().getDelivered().getStreamSequence());
    cold.resume();
    stream.assertWhole();
  }

  /** The stream is larger than the cache, so blocks go into arrays that held others before. */
  @Test
  void readsAheadWithSeveralSpansInARequest() throws Exception {
    cold.chunkSize = 8 << 20;
    start("");
    stream.create(EVERYTHING, "");
    stream.publish(20_000, 4000);
    stream.awaitArchived(cold);
    int before = cold.gets.get();
    stream.assertDelivers(stream.subscribe("S", "s.>"), "");
    int spans = 20_000 * 4000 / (512 << 10);
    assertTrue(cold.gets.get() - before < spans / 2, cold.gets + " requests for " + spans);
    stream.assertWhole();
  }

  @Test
  void reportsACutObjectAlsoWhileItsBeginningIsRead() throws Exception {
    cold.chunkSize = 8 << 20;
    start("");
    stream.create("", "");
    stream.publish(500, 4000);
    stream.update(EVERYTHING, "");
    stream.awaitArchived(cold);
    server.restart();
    String name = cold.names("chunk").get(0);
    byte[] intact = cold.objects.get(name);
    cold.objects.put(name, Arrays.copyOf(intact, intact.length / 2));
    await("the failure", () -> code(stream.get(450)) == 10051);
    stream.assertGets(1);
    assertTrue(stream.archive().text("error").contains("cut off"));

    cold.objects.put(name, intact);
    await("the repair", () -> code(stream.get(450)) == 0);
    assertEquals("", stream.archive().text("error"));
  }

  @Test
  void neitherSkipsNorServesWhatIsMissingOrDamaged() throws Exception {
    fill(2000);
    server.restart();
    String name = cold.names("chunk").get(0);
    byte[] intact = cold.objects.remove(name);
    await("the sweep", () -> stream.archive().text("error").contains("missing"));
    assertEquals(10051, code(stream.get(1)));
    byte[] damaged = intact.clone();
    damaged[100] ^= 1;
    cold.objects.put(name, damaged);
    await(
        "damage",
        () -> code(stream.get(1)) == 10051 && stream.archive().text("error").contains("damaged"));
    stream.assertGets(2000);
    JetStreamSubscription consumer = stream.subscribe("S", "s.>");
    assertEquals(List.of(), consumer.fetch(1, 200));
    cold.objects.put(name, intact);
    stream.assertDelivers(consumer, "");
    stream.awaitArchived(cold);
  }

  @Test
  void erasesAMessageInTheArchiveAndOnTheDisk() throws Exception {
    fill(1000);
    assertTrue(cold.contains("<500>") && isOnDisk("<500>"));
    stream.delete(500, true);
    await("the archive", () -> !cold.contains("<500>"));
    await("the disk", () -> !isOnDisk("<500>"));
    server.restart();
    stream.awaitArchived(cold);
    stream.assertWhole();
  }

  @Test
  void erasesWhatWasRemovedBeforeOrIsBeingUploaded() throws Exception {
    cold.deleteAfter = Duration.ofHours(1);
    fill(1000);
    stream.delete(500, false);
    cold.fates = (verb, name) -> name.contains("chunk") ? Fate.HANGS : Fate.SUCCEEDS;
    stream.publishToErase("s.<who>", "<secret>");
    await("an upload", () -> !cold.hanging.isEmpty());
    stream.eraseBySubject("s.<who>");
    await("the local files", () -> stream.erasureStates().equals(List.of("awaits_archive")));
    assertTrue(cold.contains("<500>") && !isOnDisk("<secret>") && !isOnDisk("<500>"));
    cold.resume();
    await("the archive", () -> stream.erasureStates().equals(List.of("done")));
    for (String text : List.of("<500>", "<secret>", "<who>")) {
      assertFalse(cold.contains(text) || isOnDisk(text), text);
    }
    server.restart();
    stream.assertWhole();
  }

  @Test
  void fetchesAFooterThatIsDamagedOnTheDisk() throws Exception {
    fill(1000);
    stream.delete(1000, true); // a checkpoint follows
    await("the erasure", () -> !isOnDisk("<1000>") && !cold.contains("<1000>"));
    server.stop();
    assertTrue(damageLocalFooter(cold.objects.get(cold.names("chunk").get(0))));
    cold.all(Fate.FAILS);
    assertThrows(RuntimeException.class, server::start);
    cold.resume();
    server.start();
    stream.assertWhole();
  }

  private boolean damageLocalFooter(byte[] object) throws IOException {
    String footer = new String(object, object.length - 100, 100, StandardCharsets.ISO_8859_1);
    boolean isThere = isOnDisk(footer);
    for (Path file : files()) {
      String content = Files.readString(file, StandardCharsets.ISO_8859_1);
      Files.writeString(
          file, content.replace(footer, "?".repeat(100)), StandardCharsets.ISO_8859_1);
    }
    return isThere;
  }

  @Test
  void listsTheMessagesOfAChunkThatIsLostOnTheDiskAndInTheArchive() throws Exception {
    fill(1000);
    stream.delete(2, false);
    stream.delete(1000, true); // a checkpoint follows
    await("the erasure", () -> !isOnDisk("<1000>") && !cold.contains("<1000>"));
    server.stop();
    String name = cold.names("chunk").get(0);
    assertTrue(damageLocalFooter(cold.objects.remove(name)));
    server.start();
    assertEquals(
        List.copyOf(stream.model.headMap(last(name) + 1).keySet()),
        stream
            .client()
            .jetStreamManagement()
            .getStreamInfo("S")
            .getStreamState()
            .getLostStreamData()
            .getMessages());
  }

  @Test
  void recoversWithoutTheFooterOfAChunkThatWasMerged() throws Exception {
    fill(1);
    String name = cold.names("chunk").get(0);
    byte[] object = cold.objects.get(name);
    stream.api("STREAM.CREATE.OTHER", "{'name':'OTHER'}");
    stream.client().request("OTHER", "<secret>".getBytes(UTF_8)).get();
    stream.api("STREAM.MSG.DELETE.OTHER", "{'seq':1}"); // a checkpoint follows
    await("the erasure", () -> !isOnDisk("<secret>"));
    while (stream.archive().number("chunks") == stream.model.size()) {
      stream.publish(1, 200);
      await("the upload", () -> stream.archive().number("local_bytes") == 0);
    }
    await("the deletion", () -> !cold.objects.containsKey(name));
    server.stop();
    damageLocalFooter(object);
    server.start();
    stream.assertWhole();
  }

  @Test
  void erasesAMessageThatIsBeingUploaded() throws Exception {
    start("");
    cold.fates = (verb, name) -> name.contains("chunk") ? Fate.HANGS : Fate.SUCCEEDS;
    stream.create("", "");
    stream.publish(100, 10);
    stream.update(EVERYTHING, "");
    await("an upload", () -> !cold.hanging.isEmpty());
    stream.delete(50, true);
    cold.resume();
    await("the rewrite", () -> cold.contains("<51>") && !cold.contains("<50>"));
    stream.assertWhole();
  }

  @Test
  @Tag("long")
  void appliesLimitsAndTimesToLiveToTheArchive() throws Exception {
    start("");
    stream.create(EVERYTHING, ",'allow_msg_ttl':true");
    stream.publish(3000, 200);
    stream.client().request("s.ttl", new Headers().put("Nats-TTL", "2s"), new byte[1]).get();
    stream.awaitArchived(cold);
    server.restart();
    await("the time to live", () -> stream.state().number("messages") == 3000);
    stream.update(EVERYTHING, ",'allow_msg_ttl':true,'max_msgs':1000");
    stream.publish(500, 200);
    stream.model.headMap(2501L).clear();
    stream.awaitArchived(cold);
    stream.assertWhole();
    assertTrue(cold.names("chunk").stream().allMatch(name -> last(name) > 2500));
    stream.update(EVERYTHING, ",'allow_msg_ttl':true,'max_age':100000000");
    await("expiry", () -> cold.names("chunk").isEmpty());
  }

  @Test
  @Tag("long")
  void drainsAWorkQueueFromTheArchive() throws Exception {
    start("");
    stream.create(EVERYTHING, ",'retention':'workqueue'");
    stream.publish(2000, 200);
    stream.awaitArchived(cold);
    stream.api(
        "CONSUMER.CREATE.S.W",
        "{'stream_name':'S','config':{'durable_name':'W','ack_policy':'explicit'}}");
    try (var messages = stream.client().getConsumerContext("S", "W").iterate()) {
      for (long sequence : stream.model.keySet()) {
        Message next = messages.nextMessage(Duration.ofSeconds(30));
        assertEquals(sequence, next.metaData().streamSequence());
        next.ack();
      }
    }
    await("no chunks", () -> cold.names("chunk").isEmpty());
    server.restart();
    assertEquals(0, stream.state().number("messages"));
  }

  @Test
  @Tag("long")
  void servesMirrorsAndDirectGets() throws Exception {
    fill(2000);
    byte[] request = "{\"seq\":7}".getBytes(UTF_8);
    Message direct = stream.client().request("$JS.API.DIRECT.GET.S", request).get();
    assertEquals(stream.model.get(7L), "s.2 " + new String(direct.getData(), UTF_8));
    stream.api("STREAM.CREATE.M", "{'name':'M','mirror':{'name':'S'}}");
    stream.assertDelivers(stream.subscribe("M", "s.>"), "");
  }

  @Test
  @Tag("long")
  void mergesTheChunksOfASlowStream() throws Exception {
    fill(1);
    for (int i = 0; i < 15; i++) {
      stream.publish(1, 200);
      await("the upload", () -> stream.archive().number("local_bytes") == 0);
    }
    assertTrue(stream.archive().number("chunks") <= 4);
    stream.awaitArchived(cold);
    stream.assertWhole();
  }

  @Test
  void deletesTheObjectsOfADeletedStreamAfterAnOutageAndARestart() throws Exception {
    fill(1000);
    String other = cold.names("chunk").get(0).replaceFirst("/.*/", "/" + UUID.randomUUID() + "/");
    cold.objects.put(other, new byte[1]);
    cold.all(Fate.FAILS);
    assertTrue(stream.api("STREAM.DELETE.S", "").flag("success"));
    server.stop();
    cold.resume();
    server.start();
    await("the deletion", () -> cold.ofStreams().equals(List.of(other)));
    await(
        "its file",
        () ->
            server.directory().resolve("jetstream/natrium/disposals").toFile().list().length == 0);
  }

  @Test
  void deletesNothingThatALaterCopyOfTheStreamHasUploaded() throws Exception {
    fill(500);
    server.stop();
    Map<Path, byte[]> backup = new HashMap<>();
    for (Path file : files()) {
      backup.put(file, Files.readAllBytes(file));
    }
    server.start();
    stream.publish(1000, 200);
    stream.awaitArchived(cold);
    server.stop();
    Set<String> uploaded = Set.copyOf(cold.objects.keySet());
    for (Path file : files()) {
      Files.delete(file);
    }
    Files.delete(server.directory().resolve("jetstream/natrium/LOCK"));
    for (Map.Entry<Path, byte[]> file : backup.entrySet()) {
      Files.write(file.getKey(), file.getValue());
    }
    server.start();
    await("the report", () -> stream.archive().text("error").matches("another copy.*|.*missing.*"));
    assertTrue(stream.api("STREAM.DELETE.S", "").flag("success"));
    Path disposals = server.directory().resolve("jetstream/natrium/disposals");
    await("the end of the disposal", () -> disposals.toFile().list().length == 0);
    assertEquals(uploaded, cold.objects.keySet());
  }

  @Test
  void erasesAtOnceFromObjectsThatWaitAndCountsThoseForNoLimit() throws Exception {
    cold.deleteAfter = Duration.ofHours(1);
    cold.accounts = Map.of("$G", 400_000L);
    fill(1);
    while (!stream.archive().has("waiting_bytes")) {
      stream.publish(1, 200);
      await("the upload", () -> stream.archive().number("local_bytes") == 0);
    }
    server.restart();
    stream.delete(1, true);
    await("the erasure", () -> !cold.contains("<1>"));
    for (int round = 0; round < 3; round++) {
      stream.purgeBefore(stream.model.lastKey() + 1);
      stream.publish(300, 1000);
      await("the uploads", () -> stream.archive().number("local_bytes") == 0);
    }
    assertTrue(stream.archive().number("waiting_bytes") > 600_000 && cold.contains("<100>"));
    cold.deleteAfter = Duration.ZERO;
    stream.awaitArchived(cold);
    stream.assertWhole();
  }

  @Test
  void writesNoFurtherManifestsWhileDeletionsAreDenied() throws Exception {
    fill(1);
    AtomicInteger denied = new AtomicInteger();
    cold.fates =
        (verb, name) ->
            verb.equals("delete") && denied.incrementAndGet() > 0 ? Fate.FAILS : Fate.SUCCEEDS;
    stream.update(EVERYTHING, ",'max_msgs':10");
    await("the attempts", () -> denied.get() >= 4);
    assertTrue(
        cold.names("manifest").size() <= 3 && stream.archive().text("error").contains("delete"));
    cold.resume();
    stream.awaitArchived(cold);
  }
}
