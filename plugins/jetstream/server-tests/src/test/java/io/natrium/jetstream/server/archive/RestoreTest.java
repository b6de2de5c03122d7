package io.natrium.jetstream.server.archive;

import static io.natrium.jetstream.server.archive.ArchivedStream.EVERYTHING;
import static io.natrium.jetstream.server.archive.ArchivedStream.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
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

/** The plugin's directory store, and {@code natrium store restore} from it. */
@Timeout(120)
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
  @Test
  void opensTheStoreAndTheArchiveOfFormat4() throws Exception {
    try (ServerUnderTest server = server("key: fixture");
        ZipInputStream zip = new ZipInputStream(getClass().getResourceAsStream("natrium-4.zip"))) {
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
        assertEquals(0, stream.archive().number("local_bytes"));
        stream.assertWhole();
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
}
