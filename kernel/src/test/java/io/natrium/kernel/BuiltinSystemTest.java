package io.natrium.kernel;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.plugin.PluginHandle;
import io.natrium.kernel.plugin.PluginResult;
import io.natrium.kernel.plugin.PluginState;
import io.natrium.shared.system.ServerObserver;
import io.natrium.shared.system.SystemPort;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The plugin of the system account, as an application with the kernel alone has it. */
class BuiltinSystemTest {

  private static final Duration WAIT = Duration.ofSeconds(30);

  private record Probe(Consumer<PluginContext> atStart) implements ServerPlugin {

    @Override
    public void declare(Declaration declaration) {
      declaration.uses(SystemPort.class, true);
    }

    @Override
    public void start(PluginContext context) {
      atStart.accept(context);
    }
  }

  private static NatsServer.Builder server() {
    return NatsServer.builder().withoutListener();
  }

  private static JsonObject ask(NatsServer server, String what, String body) {
    String subject = "$SYS.REQ.SERVER." + server.identity().id() + '.' + what;
    try (InternalClient client = server.client("$SYS")) {
      Message request = Message.of(subject, null, null, body.getBytes(UTF_8));
      Message answer = client.request(request, WAIT).toCompletableFuture().join();
      return JsonObject.read(new String(answer.payload(), UTF_8));
    }
  }

  private static List<String> ids(NatsServer server) {
    return server.plugins().stream().map(PluginHandle::id).toList();
  }

  @Test
  void shouldServeTheSystemAccountWithoutBeingAdded() {
    try (NatsServer server = server().build().start()) {
      assertEquals(List.of(), ids(server));
      assertEquals(
          server.identity().id(), ask(server, "VARZ", "").object("data").text("server_id"));
      assertEquals("ok", ask(server, "HEALTHZ", "").object("data").text("status"));
      JsonObject listed = ask(server, "PLUGIN.LIST", "").object("data");
      assertEquals(List.of(), listed.members().get("plugins"));
      assertFalse(ask(server, "RELOAD", "").members().containsKey("error"));
    }
  }

  @Test
  void shouldRefuseToUnloadOrReloadItAndGoOnServing() {
    try (NatsServer server = server().build().start()) {
      for (String verb : List.of("PLUGIN.UNLOAD", "PLUGIN.RELOAD")) {
        JsonObject error = ask(server, verb, "system").object("error");
        assertEquals(409, error.number("code"));
        assertTrue(error.text("description").contains("built into the server"), verb);
      }
      PluginResult.Outcome refused = PluginResult.Outcome.REFUSED;
      assertEquals(refused, server.unloadPlugin("system", WAIT).join().outcome());
      assertEquals(refused, server.reloadPlugin("system", WAIT).join().outcome());
      assertEquals(refused, server.pluginHost().fail("system", "why").join().outcome());
      assertEquals(PluginState.ACTIVE, server.pluginHost().plugin("system").orElseThrow().state());
      assertEquals("ok", ask(server, "HEALTHZ", "").object("data").text("status"));
    }
  }

  @Test
  void shouldStartBeforeOtherPluginsAndNotBeListedWithThem() {
    List<Boolean> found = new CopyOnWriteArrayList<>();
    Probe probe = new Probe(context -> found.add(context.monitoring().byName("VARZ").isPresent()));
    try (NatsServer server = server().plugin("probe", probe).classPathPlugins().build().start()) {
      assertEquals(List.of(true), found);
      assertEquals(List.of("probe"), ids(server));
    }
  }

  @Test
  void shouldLeaveItsIdToAPluginOfTheUser() {
    try (NatsServer server = server().plugin("system", new Probe(context -> {})).build().start()) {
      assertEquals(List.of("system"), ids(server));
      assertTrue(server.pluginHost().plugin("natrium-system").isPresent());
      assertEquals("system", ask(server, "PLUGIN.UNLOAD", "system").object("data").text("plugin"));
      assertEquals("ok", ask(server, "HEALTHZ", "").object("data").text("status"));
    }
  }

  @Test
  void shouldRefuseASecondObserver() {
    Probe probe =
        new Probe(
            context ->
                context.whenAvailable(
                    SystemPort.class, port -> port.orElseThrow().observe(new ServerObserver() {})));
    try (NatsServer server = server().plugin("probe", probe).build()) {
      String why = assertThrows(ServerStartException.class, server::start).getMessage();
      assertTrue(why.contains("another plugin serves the system account"), why);
    }
  }

  @Test
  void shouldAnnounceItsEndAndLeaveNoThread() {
    List<String> told = new CopyOnWriteArrayList<>();
    String id;
    try (NatsServer server = server().build().start()) {
      id = server.identity().id();
      server.client("$SYS").subscribe("$SYS.SERVER.*.SHUTDOWN", null, m -> told.add(m.subject()));
      ask(server, "RELOAD", "");
      ask(server, "PLUGIN.LIST", "");
    }
    assertEquals(List.of("$SYS.SERVER." + id + ".SHUTDOWN"), told);
    assertEquals(
        List.of(),
        Thread.getAllStackTraces().keySet().stream()
            .map(Thread::getName)
            .filter(name -> name.startsWith("natrium-system-"))
            .toList());
  }
}
