package io.natrium.testcontainers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What needs no container engine. {@code ContainerIT} of the example spring-orders starts one. */
class NatriumContainerTest {
  private final NatriumContainer container = new NatriumContainer("natrium");

  @Test
  void shouldLetTheFlagsOfTheCommandWin() {
    List<String> flags =
        container.withCommand("-DV").withJetStream().withUser("ann", "a b").flags();
    assertEquals(
        List.of("--jetstream", "--user=ann", "--pass=a b", "-DV"), flags.subList(3, flags.size()));
  }

  @Test
  void shouldRefuseAPluginThatIsNotBuilt(@TempDir Path folder) {
    assertThrows(IllegalArgumentException.class, () -> container.withPlugin(folder));
    assertThrows(
        IllegalArgumentException.class, () -> container.withPlugin(folder.resolve("a.jar")));
  }

  @Test
  void shouldHaveNoUrlBeforeTheStart() {
    assertThrows(IllegalStateException.class, container::getNatsUrl);
  }
}
