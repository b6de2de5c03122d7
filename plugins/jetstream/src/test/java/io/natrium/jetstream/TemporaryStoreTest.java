package io.natrium.jetstream;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TemporaryStoreTest {

  @TempDir private Path parent;

  @Test
  void shouldSkipADirectoryThatAnotherServerHasAsItsStoreDir() throws IOException {
    StoreClaim other = StoreClaim.take(parent.resolve("nats/jetstream")).orElseThrow();
    try (other;
        TemporaryStore store = TemporaryStore.claim(parent, "A")) {
      assertEquals(parent.resolve("nats-2"), store.root());
    }
  }

  @Test
  void shouldGiveEachServerItsOwnDirectoryAndTheSameAgain() throws IOException {
    try (TemporaryStore first = TemporaryStore.claim(parent, "A");
        TemporaryStore second = TemporaryStore.claim(parent, "B")) {
      assertEquals(parent.resolve("nats"), first.root());
      assertEquals(parent.resolve("nats-2"), second.root());
    }
    try (TemporaryStore reloaded = TemporaryStore.claim(parent, "B");
        TemporaryStore restarted = TemporaryStore.claim(parent, "C")) {
      assertEquals(parent.resolve("nats-2"), reloaded.root());
      assertEquals(parent.resolve("nats"), restarted.root());
    }
  }
}
