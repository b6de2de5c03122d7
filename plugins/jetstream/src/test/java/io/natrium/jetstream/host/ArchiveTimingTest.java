package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.SimulatedServer.STREAM;
import static io.natrium.jetstream.host.SimulatedWorld.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.cold.ChunkObject;
import io.natrium.jetstream.cold.Standing;
import io.natrium.jetstream.host.Coverage.Event;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** When a stream writes to its archive, in simulated time with an {@code upload_delay} of 2 s. */
@Tag("slow")
class ArchiveTimingTest {
  private final SimulatedWorld world = new SimulatedWorld(1);
  private final ArchiveSite site = new ArchiveSite(world, "a", new SimulatedStore(world));
  private int puts;

  @BeforeEach
  void start() {
    site.start();
    assertTrue(
        site.succeeds(site.server.streams.create(ArchiveSite.config(SimulatedBucket.ARCHIVE))));
  }

  @AfterEach
  void close() throws IOException {
    world.close();
  }

  private void trickle(int seconds) {
    for (int second = 0; second < seconds; second++) {
      world.sendTo(site.server, Message.of("s.x", null, null, new byte[10]));
      world.pass(SECOND);
    }
  }

  private List<String> chunks() {
    return world.bucket.names(site.prefix() + ChunkObject.NAME_START);
  }

  @Test
  void makesThreeUploadsInSixDelaysForASlowStream() {
    trickle(60);
    world.bucket.witness = (by, event, name) -> puts += event == Event.OBJECT_UPLOADED ? 1 : 0;
    int listings = world.bucket.listings;
    trickle(240);
    assertEquals(60, puts, 3);
    assertTrue(
        world.bucket.listings - listings <= 240 / 8 + 21, "one for each sweep and each deletion");
  }

  @Test
  void deletesItsOwnAbandonedUploadAfterACrash() {
    world.bucket.witness =
        (by, event, name) -> {
          if (name.contains(ChunkObject.NAME_START) && puts++ == 0) {
            by.crash();
          }
        };
    trickle(1);
    world.await("the crash", () -> !site.isUp());
    site.start();
    String abandoned = chunks().get(0);
    world.pass(SimulatedBucket.DELETE_AFTER.toNanos());
    assertTrue(chunks().contains(abandoned));
    world.await("the deletion", () -> !chunks().contains(abandoned));
    assertEquals(1, site.server.messages().size());
  }

  @Test
  void keepsWhatTheOriginalUploadsBehindACopyByHand() throws IOException {
    world.pass(SECOND / 2);
    ArchiveSite copy = new ArchiveSite(world, "b", site.store.copy());
    world.sendTo(site.server, Message.of("s.x", null, null, new byte[40_000]));
    world.await("the upload", () -> site.catalog().orElseThrow().bytes() > 0);
    copy.start();
    world.pass(60 * SECOND);
    assertEquals(List.of(Standing.COPY, Standing.OWNER), List.of(site.standing(), copy.standing()));
    assertEquals(1, site.server.messages().size());
  }

  /** The copy stands for a second replica: it has the same marks, and so the same last manifest. */
  @Test
  void countsTheWaitOfADeletedStreamFromTheManifestOfAnotherReplica() throws IOException {
    trickle(1);
    world.pass(10 * SECOND);
    String prefix = site.prefix();
    List<String> chunks = chunks();
    world.bucket.unreliability = 100;
    ArchiveSite copy = new ArchiveSite(world, "b", site.store.copy());
    copy.start();
    for (ArchiveSite replica : List.of(site, copy)) {
      assertTrue(replica.succeeds(replica.server.streams.delete(STREAM)));
      world.pass(SECOND);
    }
    world.pass(30 * SECOND);
    world.bucket.unreliability = 0;
    world.await("the last manifest", () -> world.bucket.manifest(prefix).orElseThrow().isDeleted());

    world.pass(SimulatedBucket.DELETE_AFTER.toNanos() - SECOND / 2);

    assertEquals(chunks, world.bucket.names(prefix + ChunkObject.NAME_START));
    world.await("the deletion", () -> world.bucket.names(prefix).isEmpty());
  }

  @Test
  void cancelsTheDeletionOfAStreamByACopyThatCannotBeRecognised() throws IOException {
    trickle(1);
    world.pass(10 * SECOND);
    ArchiveSite copy = new ArchiveSite(world, "b", site.store.copy());
    copy.start();
    world.pass(SECOND);
    assertTrue(copy.succeeds(copy.server.streams.delete(STREAM)));
    world.pass(SECOND);
    assertTrue(world.bucket.manifest(site.prefix()).orElseThrow().isDeleted());
    assertTrue(site.takeOver());
    world.pass(60 * SECOND);
    assertEquals(Standing.OWNER, site.standing());
    assertEquals(1, site.server.messages().size());
  }
}
