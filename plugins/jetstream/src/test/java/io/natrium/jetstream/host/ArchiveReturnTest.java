package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.SimulatedWorld.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.cold.Standing;
import io.natrium.shared.log.tool.StoreBackup;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A store is copied after its stream has left an archive, and both streams then archive again. */
@Tag("slow")
class ArchiveReturnTest {
  private static final String TYPO = "typo/";

  private final SimulatedWorld world = new SimulatedWorld(1);
  private final ArchiveSite original = new ArchiveSite(world, "a", new SimulatedStore(world));
  private ArchiveSite copy;

  @BeforeEach
  void leaveAndCopy() throws IOException {
    original.start();
    assertTrue(
        original.succeeds(
            original.server.streams.create(ArchiveSite.config(SimulatedBucket.ARCHIVE))));
    world.await("the first manifest", () -> original.standing() == Standing.OWNER);
    String first = original.prefix();
    assertTrue(original.succeeds(original.server.streams.update(ArchiveSite.config(""))));
    world.await("the end of the first folder", () -> !original.prefix().equals(first));
    world.pass(SECOND);
    copy = new ArchiveSite(world, "b", original.store.copy());
  }

  @AfterEach
  void close() throws IOException {
    world.close();
  }

  private void archiveAgain(ArchiveSite site) {
    site.start();
    assertTrue(
        site.succeeds(site.server.streams.update(ArchiveSite.config(SimulatedBucket.ARCHIVE))));
    world.sendTo(site.server, Message.of("s.x", null, null, new byte[40_000]));
    world.pass(10 * SECOND);
  }

  private void assertEachOwnsAFolder() {
    assertNotEquals(original.prefix(), copy.prefix());
    for (ArchiveSite site : List.of(original, copy)) {
      assertEquals(Standing.OWNER, site.standing(), site.name);
      assertTrue(site.catalog().orElseThrow().bytes() > 0, site.name);
      assertEquals(1, site.server.messages().size(), site.name);
    }
  }

  @Test
  void stopsACopyWhoseArchiveIsMistypedLater() {
    archiveAgain(original);
    archiveAgain(copy);
    copy.store.archives.put(SimulatedBucket.ARCHIVE, TYPO);
    world.pass(60 * SECOND);
    assertEquals(Standing.MISPLACED, copy.standing());
    assertEquals(List.of(), world.bucket.names(TYPO));
  }

  /** Like a new stream, the copy has no ID by which it could notice the mistake. */
  @Test
  void splitsNoFolderWithACopyThatBeginsInAnotherPlace() {
    archiveAgain(original);
    copy.store.archives.put(SimulatedBucket.ARCHIVE, TYPO);
    archiveAgain(copy);
    assertEquals(List.of(), world.bucket.names(TYPO + original.prefix()));
    assertEachOwnsAFolder();
  }

  @Test
  void leavesTheOriginalAnOwnerIfItsBackupArchivesFirst() throws IOException {
    Files.write(copy.store.directory.resolve(StoreBackup.MARKER), new byte[0]);
    archiveAgain(copy);
    archiveAgain(original);
    assertEachOwnsAFolder();
  }

  @Test
  void takesNothingFromTheOriginalWithATakeover() {
    archiveAgain(original);
    archiveAgain(copy);
    assertTrue(copy.takeOver());
    world.pass(60 * SECOND);
    assertEachOwnsAFolder();
  }

  @Test
  void keepsItsFolderAcrossACrash() {
    archiveAgain(original);
    String prefix = original.prefix();
    original.server.crash();
    original.start();
    world.await("the owner", () -> original.standing() == Standing.OWNER);
    assertEquals(prefix, original.prefix());
    assertEquals(1, original.server.messages().size());
  }
}
