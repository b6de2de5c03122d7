package io.natrium.launcher.bundle;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The parts of {@code --small} that need no JDK to link. */
class SmallBundleTest {
  @TempDir Path folder;

  private List<String> jvmOptions(String... more) throws IOException {
    Path tree = folder.resolve("tree");
    Files.createDirectories(tree.resolve("conf"));
    List<String> arguments = new ArrayList<>(List.of("--small", "--output=x"));
    arguments.addAll(List.of(more));
    JvmOptions.write(folder, BundleOptions.parse(arguments), tree);
    return Files.readAllLines(tree.resolve("conf/jvm.options"));
  }

  @Test
  void overrulesTheInstallationsHeapAndKeepsItsOtherOptions() throws IOException {
    Files.writeString(
        Files.createDirectory(folder.resolve("conf")).resolve("jvm.options"),
        "-Dnatrium.plugins.signers=/etc/signers.pem\n-Xmx4g");
    List<String> lines = jvmOptions();
    assertEquals(
        List.of("-Dnatrium.plugins.signers=/etc/signers.pem", "-Xmx4g"), lines.subList(0, 2));
    assertTrue(lines.contains("-Xmx60m"), lines::toString);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void givesWayToTheUsersFile(String encoding) throws IOException {
    Path own =
        Files.writeString(
            folder.resolve("own"), "\uFEFF-Xmx64m\r\n-Dsite=Köln", Charset.forName(encoding));
    List<String> lines = jvmOptions("--jvm-options", own.toString());
    assertEquals(List.of("-Xmx64m", "-Dsite=Köln"), lines.subList(lines.size() - 2, lines.size()));
    assertTrue(lines.contains("-Xmx60m"), lines::toString);
  }

  @Test
  void takesLatin1InACommentButNotInAnOption() throws IOException {
    Path own = Files.writeString(folder.resolve("own"), "# Köln\n-Xmx64m # Büro", ISO_8859_1);
    assertTrue(jvmOptions("--jvm-options", own.toString()).getLast().startsWith("-Xmx64m "));
    Files.writeString(own, "-Xmx64m\n-Dsite=\"#Köln\"", ISO_8859_1);
    IOException refusal =
        assertThrows(IOException.class, () -> jvmOptions("--jvm-options", own.toString()));
    assertTrue(refusal.getMessage().startsWith(own + ": line 2 is not valid UTF-8"));
  }

  @Test
  void cutsALibraryBehindItsLastSegmentAndLeavesOtherFiles() throws IOException {
    ByteBuffer elf = ByteBuffer.allocate(1000).order(ByteOrder.LITTLE_ENDIAN);
    elf.put(new byte[] {0x7f, 'E', 'L', 'F', 2, 1});
    elf.putLong(32, 64).putShort(54, (short) 56).putShort(56, (short) 2);
    elf.putLong(64 + 8, 300).putLong(64 + 32, 100).putLong(120 + 8, 0).putLong(120 + 32, 200);
    byte[] kept = Arrays.copyOf(elf.array(), 400);
    elf.putLong(40, 900).putShort(60, (short) 3).putShort(62, (short) 2);
    Path library = Files.write(folder.resolve("libjvm.so"), elf.array());
    Path other = Files.write(folder.resolve("other.so"), new byte[100]);

    NativeSymbols.removeBelow(folder);

    assertArrayEquals(kept, Files.readAllBytes(library));
    assertEquals(100, Files.size(other));
    Files.write(library, Arrays.copyOf(kept, 80));
    assertThrows(IOException.class, () -> NativeSymbols.removeBelow(folder));
  }
}
