package io.natrium.launcher.bundle;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;

/**
 * Writes a bundle as one executable: the variables that describe it, the script {@code
 * single-file.sh} that unpacks and starts it, and a tar.gz.
 */
final class SingleFile {

  private SingleFile() {}

  /**
   * Packs a tree.
   *
   * @param plugins their ids; files with the same ones count as versions of one build
   */
  static void write(Path tree, String plugins, Processor processor, Path file) throws IOException {
    StringBuilder names = new StringBuilder();
    StringBuilder sums = new StringBuilder();
    List<String> stamps = new ArrayList<>();
    for (String name : FileTree.names(tree)) {
      Path path = tree.resolve(name);
      if (name.chars().anyMatch(one -> one < ' ' || one == '\\')) { // sha256sum would escape it
        throw new IOException(name + " has a backslash or a control character; rename it");
      }
      if (Files.isRegularFile(path)) {
        names.append(" \\\n    '").append(name.replace("'", "'\\''")).append('\'');
        sums.append(sha256(Files.newInputStream(path))).append("  ").append(name).append('\n');
        stamps.add(Files.size(path) + " " + TarArchive.SECONDS);
      }
    }
    String checksum = sha256(sums.toString());
    String first =
        "#!/bin/sh\nbuild=" + sha256(plugins).substring(0, 8) + "-" + checksum.substring(0, 16);
    String rest =
        """
        checksum=%s
        processor='%s'
        megabytes=%s
        stamps='%s'
        with_files() {
          "$@"%s
        }
        %s"""
            .formatted(
                checksum,
                processor.nettyName(),
                FileTree.size(tree) / 1_000_000 + 1,
                String.join("\n", stamps),
                names,
                script());
    int length = head(first, 0, rest).length;
    try (OutputStream out = Files.newOutputStream(file)) {
      out.write(head(first, length + 1, rest));
      TarArchive.writeCompressed(tree, "", out);
    }
    FileTree.setMode(file, true);
  }

  /** Its length does not depend on the position of the archive. */
  private static byte[] head(String first, int archiveAt, String rest) {
    return (first + "\narchive_at=%-10s\n".formatted(archiveAt) + rest).getBytes(UTF_8);
  }

  private static String script() throws IOException {
    try (InputStream in = SingleFile.class.getResourceAsStream("single-file.sh")) {
      // A checkout on Windows may have changed the line ends.
      return new String(Objects.requireNonNull(in).readAllBytes(), UTF_8).replace("\r\n", "\n");
    }
  }

  private static String sha256(String text) throws IOException {
    return sha256(new ByteArrayInputStream(text.getBytes(UTF_8)));
  }

  private static String sha256(InputStream content) throws IOException {
    try (DigestInputStream in =
        new DigestInputStream(content, MessageDigest.getInstance("SHA-256"))) {
      in.transferTo(OutputStream.nullOutputStream());
      return HexFormat.of().formatHex(in.getMessageDigest().digest());
    } catch (NoSuchAlgorithmException missing) {
      throw new IllegalStateException("every JDK has SHA-256", missing);
    }
  }
}
