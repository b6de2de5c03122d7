package io.natrium.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.launcher.cli.Subcommand;
import io.natrium.launcher.cli.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX permissions and symbolic links")
class PluginDirectoriesTest {

  @TempDir Path folder;

  private final List<String> warnings = new ArrayList<>();

  @Test
  void takesTheDirectoryBesideAFileOnlyIfOthersCannotChangeIt() throws IOException {
    Path own = Files.createDirectory(folder.resolve("own"));
    Path file = Files.createFile(folder.resolve("natrium"));
    Path link = Files.createSymbolicLink(own.resolve("link"), file);
    Path beside = Files.createDirectory(folder.resolve("plugins")).toRealPath();

    for (String mode : List.of("rwxrwxr-x", "rwxr-xrwx")) {
      Files.setPosixFilePermissions(beside, PosixFilePermissions.fromString(mode));
      assertEquals(List.of(own), PluginDirectories.beside(file, own, warnings::add).all());
      assertTrue(warnings.remove(0).contains("chmod go-w"));
      assertEquals(
          Map.of(beside, "others can write to it; use chmod go-w"),
          PluginDirectories.beside(file, own, any -> {}).skipped());
    }
    Files.setPosixFilePermissions(beside, PosixFilePermissions.fromString("rwxr-xr-x"));
    assertEquals(List.of(own, beside), PluginDirectories.beside(link, own, warnings::add).all());
    assertEquals(List.of(), warnings);
    assertEquals(Map.of(), PluginDirectories.beside(link, own, warnings::add).skipped());

    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxrwxrwx"));
    assertTrue(PluginDirectories.beside(file, own, warnings::add).isIgnoring());
  }

  @Test
  void skipsThePluginsOfTheInstallationInWhichAFileLies() throws IOException {
    Path own = Files.createDirectory(folder.resolve("own"));
    Path file = Files.createFile(folder.resolve("natrium"));
    Path beside = Files.createDirectory(folder.resolve("plugins")).toRealPath();
    Files.setPosixFilePermissions(beside, PosixFilePermissions.fromString("rwxr-xr-x"));
    Path tcp = Files.createFile(beside.resolve("natrium-plugin-tcp-0.8.0.jar"));
    assertEquals(List.of(own, beside), PluginDirectories.beside(file, own, warnings::add).all());

    Files.createFile(Files.createDirectory(folder.resolve("bin")).resolve("natrium"));
    PluginDirectories directories = PluginDirectories.beside(file, own, warnings::add);
    assertEquals(List.of(own), directories.all());
    assertEquals(
        Map.of(beside, "it belongs to an installation; move the file to another directory"),
        directories.skipped());
    assertEquals(1, warnings.size());

    // The edge build and small bundles have only the user's plugins there.
    Files.delete(tcp);
    assertEquals(List.of(own, beside), PluginDirectories.beside(file, own, warnings::add).all());
  }

  @Test
  void refusesANamedDirectoryThatIsMissing() {
    assertThrows(UsageException.class, () -> PluginDirectories.of(folder + "/typo", warnings::add));
  }

  @Test
  void subcommandsTakeTheFlagAnywhere() throws UsageException {
    Subcommand expected = new Subcommand("plugin", List.of("list"), "a=b");

    assertEquals(expected, Subcommand.parse("plugin", "--plugins_dir", "a=b", "list"));
    assertEquals(expected, Subcommand.parse("plugin", "list", "-plugins_dir=a=b"));
    assertThrows(UsageException.class, () -> Subcommand.parse("plugin", "--plugins_dir"));
  }
}
