package io.natrium.jetstream.server.archive;

import static io.natrium.jetstream.server.archive.ArchivedStream.EVERYTHING;
import static io.natrium.jetstream.server.archive.ArchivedStream.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.archive.Manifest;
import io.natrium.jetstream.cold.ChunkState;
import io.natrium.jetstream.migration.StoreCommands;
import io.natrium.junit.ServerUnderTest;
import io.natrium.s3.S3Plugin;
import io.natrium.shared.log.encryption.Encryption;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The plugin's directory store, and {@code natrium store restore} from it. */
@Timeout(120)
@Tag("slow")
class RestoreTest {
  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
  @TempDir private Path archive;

  private ServerUnderTest server(String options) {
    return ServerUnderTest.with(
            """
            jetstream { %s }
            plugins { store-s3 { archives { cold {
              directory: '%s', accounts: { "$G": 1GB }, chunk_size: 200KB, upload_delay: "20ms"
            } } } }
            """
                .formatted(options, archive))
        .withJetStream()
        .plugin("store-s3", S3Plugin::new);
  }

  private int store(String... arguments) {
    printed.reset();
    List<String> all = new ArrayList<>(List.of(arguments));
    all.add("directory=" + archive);
    PrintStream out = new PrintStream(printed, true, UTF_8);
    return new StoreCommands().run(all, out, out);
  }

  private void awaitListed(int messages) throws Exception {
    await(
        "a manifest",
        () -> store("archived") == 0 && printed.toString(UTF_8).contains(" " + messages + " "));
  }

  private Path object(String kind) throws IOException {
    try (Stream<Path> all = Files.walk(archive)) {
      return all.filter(file -> file.getFileName().toString().startsWith(kind))
          .sorted()
          .findFirst()
          .orElseThrow();
    }
  }

  private NavigableMap<Long, String> fill() throws Exception {
    try (ServerUnderTest lost = server("").start();
        ArchivedStream stream = new ArchivedStream(lost.url())) {
      stream.create(EVERYTHING, "");
      stream.publish(3000, 200);
      await("the uploads", () -> stream.archive().number("local_bytes") == 0);
      stream.purgeBefore(11);
      stream.delete(2000, false);
      awaitListed(2989);
      return stream.model;
    }
  }

  @Test
  void rebuildsAStreamThatGoesOnWithItsObjects() throws Exception {
    NavigableMap<Long, String> model = fill();
    try (ServerUnderTest server = server("")) {
      assertEquals(1, store("restore", server.directory().toString(), "OTHER"));
      assertEquals(
          0, store("restore", server.directory().toString(), "--take-over"), printed::toString);
      assertEquals(1, store("restore", server.directory().toString()));
      try (ArchivedStream stream = new ArchivedStream(server.start().url())) {
        stream.model.putAll(model);
        stream.assertWhole();
        stream.publish(1000, 200);
        assertEquals(4000, stream.model.lastKey());
        awaitListed(3989);
        server.restart();
        stream.assertWhole();
      }
    }
  }

  @Test
  @Tag("long")
  void namesWhatIsMissingOrDamaged(@TempDir Path target) throws Exception {
    fill();
    Files.delete(object("chunk"));
    assertEquals(1, store("restore", target.toString()));
    assertTrue(
        printed.toString(UTF_8).contains("LOST stream $G > S: sequences "), printed::toString);
    Files.write(
        object("manifest").resolveSibling("manifest-00000000000000099999-0000000000000000"),
        new byte[9]);
    assertEquals(1, store("archived"));
    assertTrue(printed.toString(UTF_8).contains("it is damaged"), printed::toString);
  }

  /** {@code record_archive_fixture.py} has recorded it. A new format gets a new fixture. */
  @ParameterizedTest
  @ValueSource(ints = {4, 5})
  void opensTheStoreAndTheArchiveOfFormat(int format) throws Exception {
    try (ServerUnderTest server = server("key: fixture");
        ZipInputStream zip =
            new ZipInputStream(getClass().getResourceAsStream("natrium-" + format + ".zip"))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        String[] parts = entry.getName().split("/", 2);
        Path file = (parts[0].equals("archive") ? archive : server.directory()).resolve(parts[1]);
        if (entry.isDirectory()) {
          Files.createDirectories(file);
        } else {
          Files.copy(zip, file);
        }
      }
      Manifest manifest =
          Manifest.read(Files.readAllBytes(object("manifest")), Encryption.of("fixture"));
      assertEquals(1999, manifest.chunks().stream().mapToInt(ChunkState::live).sum());
      try (ArchivedStream stream = new ArchivedStream(server.start().url())) {
        for (long number = 1; number <= 2000; number++) {
          stream.model.put(number, "s." + number % 5 + " " + ("<" + number + ">").repeat(30));
        }
        stream.model.remove(4L);
        assertEquals(format == 5, !manifest.location().id().isEmpty());
        assertEquals(0, stream.archive().number("local_bytes"));
        stream.assertWhole();
        stream.publish(10, 10);
        await("the upload", () -> stream.archive().number("local_bytes") == 0);
      }
    }
  }

  @Test
  void needsTheKeyOfAnEncryptedArchive(@TempDir Path target) throws Exception {
    try (ServerUnderTest server = server("key: secret").start();
        ArchivedStream stream = new ArchivedStream(server.url())) {
      stream.create(EVERYTHING, "");
      await("a manifest", () -> store("archived") == 1);
    }
    assertEquals(1, store("restore", target.toString()));
    assertTrue(printed.toString(UTF_8).contains("the key does not fit"), printed::toString);
  }

  private List<Path> objects() throws IOException {
    try (Stream<Path> all = Files.walk(archive)) {
      return all.filter(Files::isRegularFile).sorted().toList();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"restore", "backup"})
  void makesACopyThatOnlyReadsUntilItTakesOver(String command) throws Exception {
    try (ServerUnderTest first = server("").start();
        ServerUnderTest second = server("");
        ArchivedStream original = new ArchivedStream(first.url())) {
      original.create(EVERYTHING, "");
      original.publish(1234, 200);
      awaitListed(1234);
      first.stop();
      List<String> backup =
          List.of(
              "backup",
              first.directory().toString(),
              second.directory().resolve("jetstream/natrium").toString());
      PrintStream out = new PrintStream(printed, true, UTF_8);
      assertEquals(
          0,
          command.equals("backup")
              ? new StoreCommands().run(backup, out, out)
              : store("restore", second.directory().toString()),
          printed::toString);
      List<Path> before = objects();
      try (ArchivedStream copy = new ArchivedStream(second.start().url())) {
        copy.model.putAll(original.model);
        copy.publish(100, 200);
        second.restart();
        await("the report", () -> copy.archive().text("error").contains("another copy"));
        copy.assertWhole();
        assertEquals(before, objects());

        assertTrue(copy.api("STREAM.ARCHIVE.TAKEOVER.S", "").flag("success"));
        assertEquals(10059, ArchivedStream.code(copy.api("STREAM.ARCHIVE.TAKEOVER.OTHER", "")));
        awaitListed(1334);
        first.start();
        await("the former owner", () -> original.archive().text("error").contains("another copy"));
        original.assertWhole();
      }
    }
  }

  @Test
  void bringsADeletedStreamBack() throws Exception {
    try (ServerUnderTest first = server("").start();
        ServerUnderTest second = server("");
        ArchivedStream deleted = new ArchivedStream(first.url())) {
      deleted.create(EVERYTHING, "");
      deleted.publish(1234, 200);
      await("the uploads", () -> deleted.archive().number("local_bytes") == 0);
      deleted.api("STREAM.DELETE.S", "");
      await(
          "the last manifest",
          () -> store("archived") == 0 && printed.toString(UTF_8).contains("DELETED"));
      assertEquals(0, store("prune"));
      assertEquals(
          0,
          store("restore", second.directory().toString(), "S", "--take-over"),
          printed::toString);
      try (ArchivedStream back = new ArchivedStream(second.start().url())) {
        back.model.putAll(deleted.model);
        back.assertWhole();
      }
      awaitListed(1234);
      assertFalse(printed.toString(UTF_8).contains("DELETED"));
    }
  }

  @Test
  void removesOnRequestOnlyWhatIsProvenToHaveNoOwner() throws Exception {
    Path stray;
    try (ServerUnderTest server = server("").start();
        ArchivedStream stream = new ArchivedStream(server.url())) {
      stream.create(EVERYTHING, "");
      stream.publish(1234, 200);
      awaitListed(1234);
      server.stop();
      stray = Files.writeString(object("chunk").resolveSibling("chunk-unknown"), "x");
      assertEquals(0, store("prune"));
      assertTrue(Files.exists(stray), "its owner has not seen it yet");
      server.start();
      await(
          "the listing",
          () -> store("archived") == 0 && printed.toString(UTF_8).contains("UNOWNED"));
      assertEquals(2, store("prune", "--dryrun"));
      assertEquals(0, store("prune", "--dry-run"));
      assertTrue(Files.exists(stray) && printed.toString(UTF_8).contains("would remove 1 objects"));
      assertEquals(0, store("prune"));
      assertFalse(Files.exists(stray));
      stream.assertWhole();
    }

    String id = stray.getParent().getFileName().toString();
    assertEquals(0, store("prune", id));
    assertEquals(0, store("prune"));
    assertTrue(printed.toString(UTF_8).contains("removed 0 objects"), printed::toString);
    assertEquals(0, store("prune", id, "delete_after=0s"));
    assertEquals(0, store("prune"));
    assertEquals(List.of(object("archive-id-")), objects());
  }
}
