package io.natrium.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.natrium.launcher.cli.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OptionalPluginsTest {

  @TempDir Path installed;
  @TempDir Path optional;

  private static Path jar(Path folder, String id) throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
    manifest.getMainAttributes().putValue("Plugin-Id", id);
    Path jar = folder.resolve("plugin-" + id + ".jar");
    new JarOutputStream(Files.newOutputStream(jar), manifest).close();
    return jar;
  }

  @Test
  void addsEachNamedPluginOnceUnlessItIsInstalled() throws Exception {
    Path wanted = jar(optional, "a");
    jar(optional, "b");
    jar(optional, "c");
    jar(installed, "b");
    assertEquals(
        List.of(installed, wanted),
        OptionalPlugins.addTo(List.of(installed), " a, b a\n", optional));
  }

  @Test
  void listsTheChoicesForAnUnknownId() throws IOException {
    jar(optional, "auth-oidc");
    assertEquals(
        "NATRIUM_PLUGINS: \"oidc\" is none of [auth-oidc]",
        assertThrows(UsageException.class, () -> OptionalPlugins.addTo(List.of(), "oidc", optional))
            .getMessage());
  }
}
