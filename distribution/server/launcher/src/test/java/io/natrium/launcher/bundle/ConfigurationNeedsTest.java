package io.natrium.launcher.bundle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigurationNeedsTest {

  @ParameterizedTest
  @CsvSource({
    "include absent.conf, true",
    "port: $NATRIUM_TEST_MISSING, true",
    "jetsream {, false"
  })
  void advisesPluginsOnlyForWhatAnotherMachineMayHave(
      String text, boolean advised, @TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("a.conf"), text + "\n");
    String message =
        assertThrows(IOException.class, () -> ConfigurationNeeds.read(file)).toString();
    assertEquals(advised, message.contains("--plugins"), message);
  }
}
