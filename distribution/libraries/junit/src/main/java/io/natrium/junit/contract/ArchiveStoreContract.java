package io.natrium.junit.contract;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.natrium.spi.Stable;
import io.natrium.spi.store.ArchiveStore;
import io.natrium.spi.store.ConditionalWrites;
import io.natrium.spi.store.ConditionalWrites.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * What every {@link ArchiveStore} does. Subclasses make a store. What it does when its server fails
 * is for tests of its own.
 */
@Stable
@Timeout(120)
public abstract class ArchiveStoreContract {
  /** More than one page of S3. */
  private static final int MANY = 1_010;

  private final Random random = new Random(1);

  /** Each test has names of its own, so the store may be shared. */
  private final String folder = UUID.randomUUID() + "/";

  /** The store under test. */
  protected abstract ArchiveStore store() throws Exception;

  /** A store of the same kind whose bucket, directory or the like does not exist. */
  protected abstract ArchiveStore absentStore() throws Exception;

  /**
   * False if the store offers {@link ConditionalWrites}, but the server of this test lacks them. A
   * store that offers none skips their tests anyway.
   */
  protected boolean serverEnforcesConditions() {
    return true;
  }

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get();
  }

  private byte[] put(String name, int length) throws Exception {
    byte[] content = new byte[length];
    random.nextBytes(content);
    await(store().put(folder + name, content));
    return content;
  }

  private Optional<byte[]> get(String name, long offset, int length) throws Exception {
    return await(store().get(folder + name, offset, length));
  }

  private Map<String, Long> list(String prefix) throws Exception {
    Map<String, Long> sizes = new HashMap<>();
    String from = "";
    do {
      ArchiveStore.Page page = await(store().list(folder + prefix, from));
      for (ArchiveStore.Item item : page.items()) {
        assertNull(sizes.put(item.name().substring(folder.length()), item.size()), item.name());
      }
      from = page.next();
    } while (!from.isEmpty());
    return sizes;
  }

  @Test
  void readsAnyRangeOfWhatWasPut() throws Exception {
    byte[] content = put("a/b-c_d.e", 3 << 20);
    assertArrayEquals(content, get("a/b-c_d.e", 0, content.length).orElseThrow());
    for (int i = 0; i < 10; i++) {
      int from = random.nextInt(content.length);
      int length = 1 + random.nextInt(i % 2 == 0 ? 1 : content.length - from);
      assertArrayEquals(
          Arrays.copyOfRange(content, from, from + length),
          get("a/b-c_d.e", from, length).orElseThrow());
    }
  }

  @Test
  void readsFewerBytesOnlyAtTheEnd() throws Exception {
    byte[] content = put("short", 100);
    assertArrayEquals(content, get("short", 0, 1000).orElseThrow());
    assertArrayEquals(Arrays.copyOfRange(content, 90, 100), get("short", 90, 20).orElseThrow());
    assertEquals(0, get("short", 100, 1).orElseThrow().length);
    assertEquals(0, get("short", 5000, 10).orElseThrow().length);
  }

  @Test
  void takesTheSameObjectAgain() throws Exception {
    byte[] content = put("again", 1000);
    await(store().put(folder + "again", content));
    assertArrayEquals(content, get("again", 0, 1000).orElseThrow());
    assertEquals(Map.of("again", 1000L), list(""));
  }

  @Test
  void deletesAnObjectAlsoTwice() throws Exception {
    put("in/gone", 10);
    put("kept", 20);
    await(store().delete(folder + "in/gone"));
    await(store().delete(folder + "in/gone"));
    assertTrue(get("in/gone", 0, 1).isEmpty());
    assertEquals(Map.of("kept", 20L), list(""));
  }

  @Test
  void listsByAnyPrefix() throws Exception {
    put("one/chunk-1", 1);
    put("one/manifest-1", 2);
    put("one/more/deep", 3);
    put("oneself/chunk-1", 4);
    assertEquals(4, list("one").size());
    assertEquals(3, list("one/").size());
    assertEquals(Map.of("one/manifest-1", 2L, "one/more/deep", 3L), list("one/m"));
    assertEquals(Map.of(), list("two/"));
  }

  @Test
  void listsAllOfManyObjectsThatWerePutAtOnce() throws Exception {
    List<CompletionStage<Void>> puts = new ArrayList<>();
    for (int i = 0; i < MANY; i++) {
      puts.add(store().put(folder + "many/" + i, new byte[1]));
    }
    for (CompletionStage<Void> put : puts) {
      await(put);
    }
    assertEquals(MANY, list("many/").size());
  }

  @Test
  void tellsAMissingObjectFromAFailure() throws Exception {
    assertTrue(get("never", 0, 1).isEmpty());
    ArchiveStore absent = absentStore();
    assertThrows(ExecutionException.class, () -> await(absent.get("never", 0, 1)));
    assertThrows(ExecutionException.class, () -> await(absent.list("", "")));
    assertThrows(ExecutionException.class, () -> await(absent.put("a/b", new byte[1])));
  }

  private ConditionalWrites offeredWrites() throws Exception {
    Optional<ConditionalWrites> writes = store().conditionalWrites();
    assumeTrue(writes.isPresent(), "the store has no conditional writes");
    return writes.orElseThrow();
  }

  private ConditionalWrites enforcedWrites() throws Exception {
    assumeTrue(serverEnforcesConditions(), "the server has no conditional writes");
    return offeredWrites();
  }

  @Test
  void replacesATextThatIsUnchanged() throws Exception {
    ConditionalWrites writes = offeredWrites();
    String name = folder + "text";
    Optional<Version> last = await(writes.read(name));
    assertTrue(last.isEmpty());
    for (String text : List.of("one", "", "two", "six")) {
      assertTrue(await(writes.replace(name, last, text)));
      Optional<Version> next = await(writes.read(name));
      assertEquals(text, next.orElseThrow().text());
      assertNotEquals(last.map(Version::tag), next.map(Version::tag));
      last = next;
    }
    assertEquals(Map.of("text", 3L), list(""));
    await(store().delete(name));
    assertTrue(await(writes.read(name)).isEmpty());
  }

  @Test
  void readsOnlyTheStartOfALongText() throws Exception {
    ConditionalWrites writes = offeredWrites();
    String start = "a".repeat(ConditionalWrites.MAX_LENGTH);
    await(store().put(folder + "long", (start + "more").getBytes(US_ASCII)));
    assertEquals(start, await(writes.read(folder + "long")).orElseThrow().text());
  }

  @Test
  void keepsATextThatHasChanged() throws Exception {
    ConditionalWrites writes = enforcedWrites();
    String name = folder + "text";
    assertTrue(await(writes.replace(name, Optional.empty(), "one")));
    assertFalse(await(writes.replace(name, Optional.empty(), "late")));
    Optional<Version> first = await(writes.read(name));
    assertTrue(await(writes.replace(name, first, "two")));
    assertFalse(await(writes.replace(name, first, "late")));
    assertEquals("two", await(writes.read(name)).orElseThrow().text());
  }

  @Test
  void doesNotBringADeletedTextBack() throws Exception {
    ConditionalWrites writes = enforcedWrites();
    String name = folder + "text";
    assertTrue(await(writes.replace(name, Optional.empty(), "one")));
    Optional<Version> deleted = await(writes.read(name));
    await(store().delete(name));
    assertFalse(await(writes.replace(name, deleted, "late")));
    assertTrue(await(writes.read(name)).isEmpty());
  }

  @Test
  void letsAtMostOneOfConcurrentWritersWin() throws Exception {
    ConditionalWrites writes = enforcedWrites();
    String name = folder + "text";
    for (int round = 0; round < 5; round++) {
      Optional<Version> before = await(writes.read(name));
      Map<String, CompletionStage<Boolean>> attempts = new HashMap<>();
      for (int writer = 0; writer < 6; writer++) {
        String text = round + "-" + writer;
        attempts.put(text, writes.replace(name, before, text));
      }
      List<String> winners = new ArrayList<>();
      for (Map.Entry<String, CompletionStage<Boolean>> attempt : attempts.entrySet()) {
        if (await(attempt.getValue())) {
          winners.add(attempt.getKey());
        }
      }
      String stored = await(writes.read(name)).orElseThrow().text();
      assertTrue(attempts.containsKey(stored), stored);
      assertTrue(winners.stream().allMatch(stored::equals), winners + " won, but it is " + stored);
    }
  }

  @Test
  void tellsAMissingOrChangedTextFromAFailure() throws Exception {
    Optional<ConditionalWrites> writes = absentStore().conditionalWrites();
    assumeTrue(writes.isPresent(), "the store has no conditional writes");
    ConditionalWrites absent = writes.orElseThrow();
    assertThrows(ExecutionException.class, () -> await(absent.read("text")));
    assertThrows(
        ExecutionException.class, () -> await(absent.replace("text", Optional.empty(), "one")));
  }
}
