package io.natrium.verify.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/** Maven can give a library of the tests the scope runtime, and a plugin would then bundle it. */
@EnabledIf("io.natrium.verify.process.ServerUnderTest#isPackaged")
class PluginJarsTest {

  @Test
  void shouldBundleNettyWithTcpAlone() throws IOException {
    Set<String> withNetty = new TreeSet<>();
    Path home = ServerUnderTest.script().getParent().getParent();
    for (String folder : Set.of("plugins", "optional-plugins")) {
      try (Stream<Path> files = Files.list(home.resolve(folder))) {
        for (Path jar : files.filter(file -> file.toString().endsWith(".jar")).toList()) {
          if (hasNetty(jar)) {
            withNetty.add(jar.getFileName().toString().replaceAll("-\\d.*", ""));
          }
        }
      }
    }
    assertEquals(Set.of("natrium-plugin-tcp"), withNetty);
  }

  private static boolean hasNetty(Path jar) throws IOException {
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      return zip.stream()
          .anyMatch(entry -> entry.getName().matches("io/netty/buffer/.*|.*/netty-buffer.*\\.jar"));
    }
  }
}
