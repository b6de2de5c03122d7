package io.natrium.leafnode.server;

import static io.natrium.leafnode.server.Servers.LISTEN;
import static io.natrium.leafnode.server.Servers.remote;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.spi.link.LeafDomains;
import io.natrium.spi.link.LeafDomains.Reach;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.testkit.Await;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** What another plugin learns of the leaf node connections. */
@Timeout(120)
@Tag("slow")
class LeafDomainsTest {
  private static final Reach NOTHING = new Reach(List.of(), false, false);
  private static final Reach AWAY = new Reach(List.of(), true, false);

  @RegisterExtension final Servers servers = new Servers();
  private volatile LeafDomains domains;
  private volatile Reach atStart;

  private final class Asking implements ServerPlugin {
    @Override
    public void declare(Declaration declaration) {
      declaration.uses(LeafDomains.class, true);
    }

    @Override
    public void start(PluginContext context) {
      context.whenAvailable(LeafDomains.class, found -> domains = found.orElse(null));
      atStart = domains.of("$G");
    }
  }

  private EmbeddedServer start(String leafnodes) throws IOException {
    return servers.start("", leafnodes, builder -> builder.plugin("asking", new Asking()));
  }

  private void await(Reach expected) {
    Await.until(expected.toString(), () -> domains.of("$G").equals(expected));
    assertEquals(NOTHING, domains.of("$SYS"));
  }

  @Test
  void shouldFollowRemotesThroughOutagesAndReloads(@TempDir Path store) throws IOException {
    String config = "jetstream { %s store_dir: '" + store + "' }";
    Reach connected = new Reach(List.of("hub"), false, false);
    EmbeddedServer hub = servers.start(config.formatted("domain: hub,"), LISTEN);
    EmbeddedServer leaf = start(remote(hub, ""));
    assertEquals(AWAY, atStart);
    await(connected);
    servers.reload(leaf, "", remote(hub, "disabled: true"));
    assertEquals(NOTHING, domains.of("$G"));
    servers.reload(leaf, "", remote(hub, ""));
    await(connected);

    String samePort = LISTEN.replace("-1", "" + Servers.port(hub, "leafnodes"));
    hub.close();
    await(AWAY);
    servers.start(config.formatted(""), samePort);
    await(new Reach(List.of(""), false, false));
    servers.reload(leaf, "", "");
    assertEquals(NOTHING, domains.of("$G"));
    servers.reload(leaf, "", remote(servers.start("", LISTEN), ""));
    await(NOTHING);
  }

  @Test
  void shouldNameTheDefaultDomain() throws IOException {
    servers.start(
        "default_js_domain { \"$G\": hub }",
        LISTEN,
        builder -> builder.plugin("asking", new Asking()));
    Await.until("it applies", () -> domains.defaultOf("$G").equals("hub"));
    assertEquals("", domains.defaultOf("$SYS"));
  }

  @Test
  void shouldHaveLeavesFromTheFirstHandshakeUntilTheLastOneLeaves() throws IOException {
    EmbeddedServer hub = start(LISTEN);
    servers.rawLeaf(hub);
    assertEquals(NOTHING, domains.of("$G"));
    RawClient last = servers.rawLeaf(hub, "'name':'a','jetstream':true,'domain':'site'");
    servers.rawLeaf(hub, "'name':'b'").close();
    last.flush();
    await(new Reach(List.of(), false, true));
    last.close();
    await(NOTHING);
  }
}
