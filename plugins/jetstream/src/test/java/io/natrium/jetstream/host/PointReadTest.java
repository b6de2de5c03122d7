package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.SimulatedWorld.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.Compression;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.jetstream.stream.AccountStreams.Get;
import io.natrium.shared.log.encryption.Encryption;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Gets of old messages, whose index entries stay on disk. Seeded. */
@Tag("slow")
class PointReadTest {

  private static final int COUNT = 6000;
  private static final String ABSENT = "absent";

  private enum Store {
    PLAIN,
    COMPRESSED,
    ENCRYPTED,
    ARCHIVED
  }

  @AutoClose private final SimulatedWorld world = new SimulatedWorld(1);
  private final SimulatedClients clients = new SimulatedClients(world);
  private final ArchiveSite site = new ArchiveSite(world, "a", new SimulatedStore(world));
  private final LogProbe probe = site.store.probe;
  private final Set<Long> deleted = new HashSet<>();

  /** Deletes the chosen messages before they are sealed, which leaves gaps in their chunks. */
  private void fill(Store store, LongPredicate gaps) {
    site.store.encryption = store == Store.ENCRYPTED ? Encryption.of("secret") : Encryption.NONE;
    site.store.segmentSize = 96 << 10; // for chunks that are worth paging
    site.start();
    StreamConfig.Builder config =
        ArchiveSite.config(store == Store.ARCHIVED ? SimulatedBucket.ARCHIVE : "").toBuilder();
    config.compression(store == Store.COMPRESSED ? Compression.S2 : Compression.NONE);
    await(site.server.streams.create(config.numReplicas(1).build()));
    for (long sequence = 1; sequence <= COUNT; sequence++) {
      Message message = Message.of(subject(sequence), null, null, body(sequence).getBytes(UTF_8));
      site.server.run(() -> site.server.streams.publish("S", message));
      if (gaps.test(sequence)) {
        world.pass(SECOND / 100);
        delete(sequence);
      } else if (sequence % 100 == 0) {
        world.pass(SECOND / 100);
      }
    }
    world.pass(60 * SECOND);
    if (store == Store.ARCHIVED) {
      assertTrue(messages().catalog().through() >= COUNT - 1);
    }
  }

  private static String subject(long sequence) {
    return "s." + sequence / 10;
  }

  private static String body(long sequence) {
    return "<" + sequence + ">";
  }

  private void delete(long sequence) {
    await(site.server.streams.deleteMessage("S", sequence, false));
    deleted.add(sequence);
  }

  /** Restarts, and returns the sequences whose entries are paged out then. */
  private List<Long> restart() {
    site.server.checkpointNow();
    site.server.crash(false);
    site.start();
    world.pass(SECOND);
    List<Long> paged = paged();
    assertTrue(paged.size() > COUNT / 4, paged.size() + " sequences are paged out");
    probe.indexReads = 0;
    return paged;
  }

  private List<Long> paged() {
    return LongStream.rangeClosed(1, COUNT).filter(messages().pages()::isPagedOut).boxed().toList();
  }

  private StreamMessages messages() {
    return site.messages().orElseThrow();
  }

  private <T> T await(CompletionStage<T> request) {
    return world.await(site.server.ask(request));
  }

  private String apiGet(Get get) {
    return await(
        site.server
            .streams
            .get("S", get, record -> new String(record.message().payload(), UTF_8))
            .exceptionally(
                failure ->
                    failure.toString().endsWith("no message found") ? ABSENT : failure.toString()));
  }

  private String directGet(String suffix, String request) {
    CompletableFuture<String> result = new CompletableFuture<>();
    clients.request(
        "$JS.API.DIRECT.GET.S" + suffix,
        "",
        request.replace('\'', '"'),
        answer -> {
          String headers = HeaderBlock.of(answer);
          String status = headers.startsWith("NATS/1.0 404") ? ABSENT : headers;
          result.complete(
              answer.payloadLength() > 0 ? new String(answer.payload(), UTF_8) : status);
        });
    return world.await(result);
  }

  private void assertGets(long sequence) {
    String expected = deleted.contains(sequence) ? ABSENT : body(sequence);
    assertEquals(expected, directGet("", "{'seq':" + sequence + "}"));
    assertEquals(expected, apiGet(new Get(sequence, "", "", 0)));
    if (sequence % 10 == 9 && !deleted.contains(sequence)) {
      assertEquals(expected, directGet("." + subject(sequence), ""));
      assertEquals(expected, directGet("", "{'multi_last':['" + subject(sequence) + "']}"));
      assertEquals(expected, apiGet(new Get(0, subject(sequence), "", 0)));
    }
  }

  private void assertRandomGets(long seed) {
    new Random(seed).longs(150, 1, COUNT + 1).forEach(this::assertGets);
    deleted.forEach(this::assertGets);
  }

  @AfterEach
  void neverBlocked() {
    assertEquals(0, probe.blockingReads);
    assertEquals("", site.server.shard().failure());
  }

  @ParameterizedTest
  @EnumSource
  void readsNoIndexOfAChunkWithoutGaps(Store store) {
    fill(store, sequence -> false);
    restart().subList(700, 703).forEach(this::delete);
    List<Long> paged = restart();
    assertTrue(paged.containsAll(deleted));

    assertRandomGets(1);

    assertEquals(0, probe.indexReads);
    assertEquals(paged, paged());
  }

  @ParameterizedTest
  @EnumSource
  void readsTheIndexOfAChunkWithGapsOnceAndLeavesItPagedOut(Store store) {
    fill(store, sequence -> sequence % 8 == 0); // too many for an adoption
    delete(restart().get(700));
    List<Long> paged = restart();
    long sequence = paged.get(paged.size() / 2);

    assertGets(sequence);
    assertEquals(1, probe.indexReads);
    assertGets(sequence - 1);
    assertGets(sequence + 1);
    assertEquals(1, probe.indexReads);

    assertRandomGets(2);
    assertEquals(paged, paged());
  }

  @Test
  void losesOnlyADamagedMessage() {
    fill(Store.PLAIN, sequence -> false);
    long damaged = restart().get(300);
    site.store.disk.damage(body(damaged));
    deleted.add(damaged);

    LongStream.rangeClosed(damaged - 1, damaged + 1).forEach(this::assertGets);

    assertEquals(List.of(damaged), messages().losses().listed());
    assertEquals(0, probe.indexReads);
  }

  @Test
  void reportsAReadErrorAndNeverAMissingMessage() {
    fill(Store.PLAIN, sequence -> sequence > COUNT / 2 && sequence % 97 == 0);
    List<Long> paged = restart();
    List<Long> wanted = List.of(paged.get(600), paged.getLast());
    site.store.isUnreadable = true;

    for (long sequence : wanted) {
      assertTrue(directGet("", "{'seq':" + sequence + "}").startsWith("NATS/1.0 500"));
      assertTrue(apiGet(new Get(sequence, "", "", 0)).contains("cannot be read"));
    }

    site.store.isUnreadable = false;
    wanted.forEach(this::assertGets);
    assertTrue(messages().losses().isEmpty());
  }

  @Test
  void findsNoMessageThatIsDeletedWhileItsBlockIsLoaded() {
    fill(Store.PLAIN, sequence -> false);
    long sequence = restart().get(600);
    probe.holdsLoads = true;
    CompletableFuture<String> answer = new CompletableFuture<>();
    clients.request(
        "$JS.API.DIRECT.GET.S",
        "",
        "{\"seq\":" + sequence + "}",
        found -> answer.complete(HeaderBlock.of(found)));
    world.pass(SECOND);

    delete(sequence);
    site.server.run(() -> assertTrue(probe.endLoads() > 0));

    assertTrue(world.await(answer).startsWith("NATS/1.0 404"));
  }
}
