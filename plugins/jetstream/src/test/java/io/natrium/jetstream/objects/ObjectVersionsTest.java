package io.natrium.jetstream.objects;

import static io.natrium.jetstream.StoreServer.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.StoreServer;
import io.natrium.spi.json.JsonObject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ObjectVersionsTest {

  private StoreServer server;
  private ObjectClient client;

  @BeforeEach
  void start(@TempDir Path directory) {
    server = new StoreServer(directory).start("");
    client = new ObjectClient(server);
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private void configure(String verb, String versions, String more) {
    JsonObject answer = client.configure(verb, versions, more);
    assertFalse(answer.has("error") || answer.has("warnings"), answer.toString());
  }

  private void put(String name, String... contents) {
    for (String content : contents) {
      assertEquals("", client.put(name, content));
    }
  }

  private static void assertSays(String part, String error) {
    assertTrue(error.contains(part), error);
  }

  @Test
  void shouldKeepRestoreAndRemoveVersionsAcrossARestart() {
    configure("CREATE", "2", "");
    put("a", "one", "two", "", "four");
    server.start("");
    assertEquals(List.of("two", "", "four"), client.versions("a"));
    List<String> numbers = client.numbers("a");
    put("a@restore=" + numbers.get(0), "");
    assertEquals("two", client.get("a"));
    assertSays("is current", client.delete("a@version=" + numbers.get(0)));
    assertEquals("", client.delete("a@version=" + numbers.get(2)));
    assertEquals("", client.delete("a"));
    server.start("");
    assertEquals(List.of("", "two"), client.versions("a"));
    assertEquals(Set.of(ObjectClient.meta("a")), client.subjects("M"));
    assertEquals("", client.delete("a@versions"));
    assertEquals(1, server.state("OBJ_B").number("messages"));
  }

  @Test
  void shouldNotLetAFailedPutHarmTheCurrentVersion() {
    configure("CREATE", "1", "");
    put("a", "old", "good");
    Map<String, Object> partial = client.upload("a", "ba");
    partial.put("chunks", 3L);
    assertSays("has stored 2", client.describe(partial));
    assertEquals(2, client.purge("$O.B.C." + partial.get("nuid")));
    for (String bad : List.of("", "[]", "{'name':'a','nuid':'x.>'}", "{'name':'a','chunks':'1'}")) {
      JsonObject answer = server.ask(ObjectClient.meta("a"), bad.replace('\'', '"'));
      assertSays("invalid object description", answer.toString());
    }
    // A client whose acknowledgement is lost purges the chunks that it has just stored.
    assertEquals(0, client.purge("$O.B.C." + client.info("a").text("nuid")));
    assertSays("no version 99", client.put("a@restore=99", ""));
    assertSays("empty object", client.put("a@restore=" + client.numbers("a").get(0), "x"));
    assertEquals(List.of("old", "good"), client.versions("a"));
    assertEquals(2, client.subjects("C").size());
  }

  @Test
  void shouldCountAgainstMaxBytesAndGetOutOfAFullBucket() {
    configure("CREATE", "100", ",'max_bytes':3000");
    int stored = 0;
    while (client.put("a", "v" + stored).isEmpty()) {
      stored++;
    }
    long bytes = server.state("OBJ_B").number("bytes");
    assertTrue(stored > 2 && bytes <= 3000, stored + " versions in " + bytes);
    assertEquals("v" + (stored - 1), client.get("a"));
    configure("UPDATE", "100", ",'max_bytes':" + bytes);
    assertEquals("", client.delete("a"));
    put("a@restore=" + client.numbers("a").get(0), "");
    assertEquals(stored, client.numbers("a").size());
    assertEquals("", client.delete("a@versions"));
    put("a", "new");
    assertEquals(List.of("v0", "new"), client.versions("a"));
  }

  @Test
  void shouldFollowTheSetting() throws Exception {
    configure("CREATE", "", "");
    put("a", "lost", "before");
    put("b", "bee");
    assertEquals(List.of(), client.versions("a"));
    configure("UPDATE", "5", "");
    put("a", "1", "2", "3");
    client.delete("b");
    assertEquals(List.of("before", "1", "2", "3"), client.versions("a"));
    configure("UPDATE", "2", "");
    await(() -> client.versions("a").equals(List.of("1", "2", "3")));
    configure("UPDATE", "", "");
    server.start("");
    put("a", "4", "5");
    assertEquals(List.of("1", "2"), client.versions("a"));
    assertEquals(List.of("bee"), client.versions("b"));
    put("a@restore=" + client.numbers("a").get(0), "");
    assertEquals(3, client.subjects("C").size());
    configure("UPDATE", "0", "");
    await(() -> client.subjects("C").size() == 1);
    assertEquals("1", client.get("a"));
    put("a", "6");
    assertEquals(1, client.subjects("C").size());
    assertEquals(Set.of(), client.subjects("V"));
  }

  @Test
  void shouldTrimManyObjectsInSteps() throws Exception {
    configure("CREATE", "2", ",'storage':'memory'");
    for (int i = 0; i < 1200; i++) {
      put("o" + i, "1", "2", "3");
    }
    configure("UPDATE", "1", ",'storage':'memory'");
    await(() -> server.state("OBJ_B").number("messages") == 1200 * 5);
    assertEquals(List.of("2", "3"), client.versions("o1199"));
  }

  @Test
  void shouldLeaveFormerVersionsUnderTheOldName() throws Exception {
    configure("CREATE", "1", "");
    put("a", "old", "moved");
    assertEquals("", client.rename("a", "a"));
    assertEquals("", client.rename("a", "b"));
    await(() -> client.versions("a").equals(List.of("old")));
    assertEquals("", client.rename("a@version=" + client.numbers("a").get(0), "c"));
    put("a", "x", "y");
    assertEquals(List.of("moved", "old"), List.of(client.get("b"), client.get("c")));
    put("c", "x", "y");
    assertEquals(5, client.subjects("C").size());
  }

  @Test
  void shouldKeepAnObjectThatWasRenamedWithoutVersions() {
    configure("CREATE", "1", ",'subjects':['$O.B.>']");
    put("a", "moved");
    assertSays("only the server", server.ask("$O.B.V.YQ==.1.1.1.1.N", "{}").toString());
    // A stream with sources stores descriptions as a release without versions does.
    server.api("STREAM.CREATE.S", "{'name':'S'}");
    configure("UPDATE", "", ",'sources':[{'name':'S'}]");
    assertEquals("", client.rename("a", "b"));
    assertEquals(List.of(), client.versions("b"));
    configure("UPDATE", "1", "");
    put("a", "x", "y");
    assertEquals(List.of("x", "y"), client.versions("a"));
    assertEquals("moved", client.get("b"));
  }

  @Test
  void shouldReserveNamesUnlessAnObjectHasThem() {
    configure("CREATE", "", "");
    put("a@versions", "real");
    configure("UPDATE", "1", "");
    put("a@versions", "still");
    assertEquals(List.of("real", "still"), client.versions("a@versions"));
    assertSays("reserved", client.put("b@versions", "x"));
    assertSays("reserved", client.put("b@version=1", "x"));
    for (String name : List.of("@versions", "b@version=01", "b@version=", "b@2x.png", "ü@€")) {
      put(name, "1", "2");
      assertEquals(List.of("1", "2"), client.versions(name));
    }
  }

  @Test
  void shouldOnlyReadASealedBucket() {
    configure("CREATE", "2", "");
    put("a", "1", "2", "3");
    configure("UPDATE", "1", ",'sealed':true");
    String oldest = client.numbers("a").get(0);
    assertSays("sealed", client.delete("a@version=" + oldest));
    assertSays("sealed", client.put("a@restore=" + oldest, ""));
    server.start("");
    assertEquals(List.of("1", "2", "3"), client.versions("a"));
  }

  @Test
  void shouldHideAVersionWithoutItsChunksAndExpireEverything() throws Exception {
    configure("CREATE", "2", "");
    put("a", "first", "2");
    String oldest = client.numbers("a").get(0);
    server.api("STREAM.MSG.DELETE.OBJ_B", "{'seq':1}");
    assertEquals(List.of("2"), client.versions("a"));
    assertFalse(client.info("a@version=" + oldest).has("name"));
    assertSays("no version", client.put("a@restore=" + oldest, ""));
    configure("UPDATE", "2", ",'max_age':100000000");
    await(() -> server.state("OBJ_B").number("messages") == 0);
  }

  @Test
  void shouldRejectAKeyThatCannotWork() {
    for (String value : List.of("x", "-1", "101", "1.5", " 1", "99999999999")) {
      assertSays("from 0 to 100", client.configure("CREATE", value, "").toString());
    }
    configure("CREATE", "1", "");
    for (String more : List.of("'discard':'old'", "'allow_atomic':true", "'subjects':['x']")) {
      JsonObject error = client.configure("UPDATE", "1", "," + more).object("error");
      assertSays("natrium.versions", error.text("description"));
    }
    String plain = "{'name':'S','metadata':{'natrium.versions':'1'}}";
    assertSays("requires an object bucket", server.api("STREAM.CREATE.S", plain).toString());
  }

  @Test
  void shouldLeakNothingUnderConcurrentChanges() throws Exception {
    configure("CREATE", "2", "");
    ExecutorService threads = Executors.newFixedThreadPool(6);
    List<Future<?>> results = new ArrayList<>();
    for (int seed = 0; seed < 6; seed++) {
      Random random = new Random(seed);
      results.add(
          threads.submit(() -> random.ints(120, 0, 6).forEach(what -> change(what, random))));
    }
    threads.shutdown();
    for (Future<?> result : results) {
      result.get();
    }
    Set<String> needed = new HashSet<>();
    for (String name : List.of("o0", "o1")) {
      assertTrue(client.numbers(name).size() <= 3);
      assertTrue(client.info(name).flag("deleted") || client.get(name).equals("data"));
      for (String number : client.numbers(name)) {
        needed.add("$O.B.C." + client.info(name + "@version=" + number).text("nuid"));
      }
    }
    assertEquals(
        client.numbers("o0").size() + client.numbers("o1").size(), client.subjects("V").size());
    assertEquals(needed, client.subjects("C"));
  }

  /** Another thread may remove a version first, so refusals are expected. */
  private void change(int what, Random random) {
    String name = "o" + random.nextInt(2);
    List<String> numbers = client.numbers(name);
    String number = numbers.isEmpty() ? "1" : numbers.get(random.nextInt(numbers.size()));
    Map<String, Object> version = new HashMap<>(client.info(name + "@version=" + number).members());
    version.put("name", "o" + random.nextInt(2));
    switch (version.containsKey("nuid") ? what : 0) {
      case 1 -> client.delete(name);
      case 2 -> client.delete(name + "@version=" + number);
      case 3 -> client.put(name + "@restore=" + number, "");
      case 4 -> client.describe(version);
      default -> put(name, "data");
    }
  }

  @Test
  void shouldAgreeWithAModel() {
    configure("CREATE", "3", "");
    Random random = new Random(Long.getLong("natrium.test.seed", 1));
    List<String> former = new ArrayList<>();
    List<String> current = new ArrayList<>();
    for (int step = 0; step < 300; step++) {
      int what = random.nextInt(5);
      int chosen = former.isEmpty() ? -1 : random.nextInt(former.size());
      List<String> next = List.of("v" + step);
      if (what == 0 && chosen >= 0) {
        assertEquals("", client.delete("a@version=" + client.numbers("a").get(chosen)));
        former.remove(chosen);
        continue;
      } else if (what == 1 && chosen >= 0) {
        put("a@restore=" + client.numbers("a").get(chosen), "");
        next = List.of(former.remove(chosen));
      } else if (what == 2 && step > 0) {
        assertEquals("", client.delete("a"));
        next = List.of();
      } else {
        put("a", next.get(0));
      }
      former.addAll(current);
      former.subList(0, Math.max(0, former.size() - 3)).clear();
      current = next;
      if (step % 100 == 99) {
        server.start("");
      }
      List<String> all = new ArrayList<>(former);
      all.addAll(current);
      assertEquals(all, client.versions("a"), "step " + step);
      assertEquals(all.size(), client.subjects("C").size());
      assertEquals(String.join("", current), client.get("a"));
    }
  }
}
