package io.natrium.jetstream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.natrium.jetstream.options.JetStreamOptions;
import io.natrium.kernel.NatsServer;
import io.natrium.shared.log.tool.StoreBackup;
import io.natrium.spi.plugin.ServerIdentity;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreChoiceTest {

  @TempDir private Path machine;
  private final Map<String, String> variables = new HashMap<>();
  private Path temporary;
  private Path state;

  @BeforeEach
  void makeMachine() throws IOException {
    temporary = Files.createDirectory(machine.resolve("tmp"));
    variables.put("XDG_STATE_HOME", machine.resolve("state").toString());
    state = machine.resolve("state/natrium");
  }

  private StoreLocation location(String system) {
    return new StoreLocation(variables, system, "?", temporary);
  }

  private DefaultStore claim(String application, String name, int port) throws IOException {
    ServerIdentity server = new ServerIdentity("ID", name.isEmpty() ? "ID" : name, "", "");
    return new StoreChoice(
            location("Linux"), JetStreamOptions.ENABLED, application, application.isEmpty())
        .first(server, port, false);
  }

  private Path rootOf(String name, int port) throws IOException {
    DefaultStore store = claim("", name, port);
    store.end();
    return store.root();
  }

  private static Path fill(Path root, String payload) {
    try (StoreServer server = new StoreServer(root).start("")) {
      server.api("STREAM.CREATE.S", "{'name':'S'}");
      server.ask("S", payload);
    }
    return root;
  }

  private Path former(String folder, String payload) throws IOException {
    Path root = fill(temporary.resolve(folder), payload);
    Files.writeString(root.resolve("natrium.owner"), "NFORMER");
    return root;
  }

  private static String read(Path root) {
    try (StoreServer server = new StoreServer(root).start("")) {
      return server.payload("S", 1);
    }
  }

  @Test
  void shouldLastUnderTheNameOrElseThePort() throws IOException {
    assertEquals(state.resolve("shop"), fill(rootOf("shop", 4222), "mine"));
    assertEquals("mine", read(rootOf("shop", 4333)));
    assertEquals(state.resolve("port-4222"), rootOf("", 4222));
    DefaultStore ofApplication = claim("shop", "", -1);
    ofApplication.end();
    assertTrue(Files.isDirectory(state.resolve("shop@app")));
  }

  @Test
  void shouldGiveEachNameAFolderThatAnySystemTellsApart() {
    Set<String> folders = new HashSet<>(Set.of("port-1", "shop@app"));
    String longName = "x".repeat(300);
    for (String name :
        List.of(
            "shop",
            "Shop",
            "SHOP",
            "shop.",
            "..",
            ".",
            "a/b",
            "a_b",
            "a\\b",
            "é",
            "è",
            "con",
            "nul.x",
            "port-1",
            "shop@app",
            longName,
            longName + "y")) {
      String folder = StoreLocation.folder("", name, 1).toLowerCase(Locale.ROOT);
      assertTrue(folder.matches("(?!con$|nul\\.)\\w[\\w+-]{0,63}") && folders.add(folder), folder);
    }
  }

  @Test
  void shouldKnowTheUsualPlaces() throws IOException {
    variables.put("XDG_STATE_HOME", "relative");
    assertTrue(
        assertThrows(IOException.class, () -> rootOf("", 1)).getMessage().contains("store_dir"));
    variables.put("HOME", machine.toString());
    variables.put("LOCALAPPDATA", machine.resolve("Local").toString());
    assertEquals(machine.resolve(".local/state/natrium"), location("Linux").state());
    assertEquals(
        machine.resolve("Library/Application Support/natrium"), location("Mac OS X").state());
    assertEquals(machine.resolve("Local/natrium"), location("Windows 11").state());
  }

  @Test
  void shouldBelongToOneRunningServer() throws IOException {
    DefaultStore first = claim("", "shop", 1);
    IOException refusal =
        assertThrows(
            IOException.class, () -> DefaultStore.claim(first.root(), false, Duration.ZERO));
    first.release();
    assertTrue(refusal.getMessage().contains("its own server_name"), refusal.getMessage());
  }

  @Test
  void shouldDeleteATemporaryStoreOnlyAfterItsServer() throws IOException {
    Path left = former("nats", "left");
    DefaultStore killed = claim("", "", -1);
    DefaultStore reloading = claim("", "", -1);
    DefaultStore running = claim("", "", -1);
    killed.claim().close();
    reloading.release();
    assertFalse(Files.exists(rootOf("", -1)));
    assertFalse(Files.exists(killed.root()) || Files.exists(state));
    assertTrue(Files.exists(reloading.root()) && Files.exists(running.root()));
    assertTrue(DefaultStore.hasStore(left));
    running.end();
  }

  @Test
  void shouldBeTemporaryInATestAndOutliveAReload() {
    for (int start = 0; start < 2; start++) {
      try (NatsServer server =
              NatsServer.builder()
                  .configText("server_name: shop, jetstream: true")
                  .withoutListener()
                  .plugin("jetstream", new JetStreamPlugin())
                  .build()
                  .start();
          InternalClient client = server.client("$G")) {
        ask(client, "$JS.API.STREAM.CREATE.S", "{\"name\":\"S\"}");
        ask(client, "S", "");
        server.reloadPlugin("jetstream", Duration.ofMinutes(1)).join();
        assertTrue(ask(client, "S", "").matches(".*\"seq\": ?2\\b.*"));
      }
    }
  }

  private static String ask(InternalClient client, String subject, String body) {
    Message request = Message.of(subject, null, null, body.getBytes(StandardCharsets.UTF_8));
    Message answer = client.request(request, Duration.ofMinutes(1)).toCompletableFuture().join();
    return new String(answer.payload(), StandardCharsets.UTF_8);
  }

  @Test
  void shouldUseTheVolumeOfTheImageUnlessTheFormerDefaultIsMounted() throws IOException {
    Path data = machine.resolve("data");
    variables.put("NATRIUM_DATA_DIR", data.toString());
    assertEquals(data, rootOf("shop", 4222));
    Path mount = Files.createDirectory(temporary.resolve("nats"));
    assertEquals(mount, rootOf("shop", 4222));
    fill(data, "data");
    assertEquals(data, rootOf("", 4222));
    former("nats", "mounted");
    assertEquals("mounted", read(rootOf("", 4222)));
  }

  @Test
  void shouldTakeOverTheOnlyFormerStoreButNotTheStreamsOfNatsServer() throws IOException {
    Path former = former("nats", "old");
    Path foreign = Files.createDirectories(former.resolve("jetstream/$G/streams/OTHER"));
    assertEquals("old", read(rootOf("shop", 1)));
    assertTrue(Files.exists(foreign));
    assertFalse(Files.exists(state.resolve("shop/jetstream/$G")) || DefaultStore.hasStore(former));
  }

  @Test
  void shouldCopyAcrossFileSystemsAlsoAfterAnInterruption() throws IOException {
    Path memory = Path.of("/dev/shm");
    assumeTrue(Files.isWritable(memory));
    temporary = Files.createTempDirectory(memory, "natrium-test");
    try {
      Path former = former("nats-2", "old");
      Files.writeString(former.resolve("natrium.owner"), "moving to " + state.resolve("shop"));
      Files.createDirectories(state.resolve("shop/takeover"));
      Files.createDirectories(state.resolve("shop/takeover-copy/half"));
      assertFalse(DefaultStore.hasStore(rootOf("payroll", 2)));
      Path other = former("nats", "other");
      assertEquals("old", read(rootOf("shop", 1)));
      assertFalse(DefaultStore.hasStore(former));
      assertTrue(DefaultStore.hasStore(other));
    } finally {
      StoreBackup.clear(temporary);
    }
  }

  @Test
  void shouldFinishAnInterruptedRename() throws IOException {
    Path staging = Files.createDirectories(state.resolve("shop/takeover"));
    Files.move(DefaultStore.storeIn(former("nats", "old")), staging.resolve("natrium"));
    assertEquals("old", read(rootOf("shop", 1)));
  }

  @Test
  void shouldSayWhatToDoIfTheOwnerIsInDoubt() throws IOException {
    Files.writeString(
        Files.createDirectory(temporary.resolve("nats")).resolve("natrium.owner"), "NEMPTY");
    Path former = former("nats-2", "payroll");
    Path target = state.resolve("shop/jetstream");
    String refusal = assertThrows(IOException.class, () -> rootOf("shop", 1)).getMessage();
    assertTrue(refusal.contains(former.toString()) && refusal.contains("mkdir " + target), refusal);
    Files.createDirectory(target);
    assertFalse(DefaultStore.hasStore(rootOf("shop", 1)));
    assertTrue(DefaultStore.hasStore(former));
  }

  @Test
  void shouldLeaveTheStoresOfOtherServers() throws IOException {
    Path former = former("nats", "old");
    StoreClaim running = StoreClaim.take(former).orElseThrow();
    rootOf("shop", 1);
    running.close();
    assertFalse(DefaultStore.hasStore(rootOf("shop", 1)), "only a first start takes one");
    claim("application", "", 1).end();
    assertEquals("old", read(former)); // as a store_dir
    assertFalse(DefaultStore.hasStore(rootOf("payroll", 2)));
  }

  @Test
  void shouldLeaveTheStoreOfAnotherUser() throws IOException {
    assumeTrue(System.getProperty("user.name").equals("root"));
    Path store = DefaultStore.storeIn(former("nats", "old"));
    Files.setAttribute(store, "unix:uid", 12_345);
    assertNotEquals(Files.getOwner(machine), Files.getOwner(store));
    assertFalse(DefaultStore.hasStore(rootOf("shop", 1)));
  }
}
