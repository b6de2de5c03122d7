package io.natrium.launcher.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FormerCachesTest {
  @ParameterizedTest
  @ValueSource(strings = {"", "opt_natrium-1.0_"})
  void removesOnlyFormerBuildsOfThisInstallation(String prefix, @TempDir Path folder)
      throws IOException {
    Set<Path> kept =
        new HashSet<>(Set.of(Files.createFile(folder.resolve("other_25-77.core.aot"))));
    for (String name : List.of("25-of-somebody.aot", "17.0.9+1-88.jsa", "17.0.9+1-88.jsa.key")) {
      kept.add(Files.createFile(folder.resolve(prefix + name)));
    }
    for (String name :
        List.of("25+1.aot", "25+1.aot.key", "25+1-77.aot.123.config", "25+1-77.core.aot")) {
      Files.createFile(folder.resolve(prefix + name));
    }
    Files.createDirectory(folder.resolve(prefix + "25+1-77.aot.lock"));
    String name = "25.0.3+9-LTS-88.v5.aot";

    FormerCaches.remove(folder.resolve(prefix + name), name);

    try (Stream<Path> left = Files.list(folder)) {
      assertEquals(kept, Set.copyOf(left.toList()));
    }
  }
}
