package io.natrium.leafnode.server;

import static io.natrium.leafnode.server.Servers.LISTEN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.json.JsonOut;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.testkit.Await;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.Frame;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A hub with a small memory budget. */
@Timeout(60)
@Tag("slow")
class LeafMemoryTest {

  private static final int BUDGET = 32 << 20;
  private static final int LARGE = 1 << 20;

  @RegisterExtension final Servers servers = new Servers();
  private final CompletableFuture<PluginContext> context = new CompletableFuture<>();
  private EmbeddedServer hub;

  @BeforeEach
  void startHub() throws IOException {
    hub =
        servers.start(
            "", LISTEN, builder -> builder.memoryBudget(BUDGET).plugin("probe", context::complete));
  }

  private long used(String share) {
    JsonOut varz = new JsonOut();
    context.join().monitoring().byName("VARZ").orElseThrow().answer(MonitorRequest.EMPTY, varz);
    Matcher used = Pattern.compile('"' + share + "\":\\{\"used\":(\\d+)").matcher(varz.text());
    assertTrue(used.find(), varz.text());
    return Long.parseLong(used.group(1));
  }

  @Test
  void shouldCountAnUnfinishedMessageUntilItEndsOrItsLinkDoes() throws IOException {
    RawClient finishing = servers.rawLeaf(hub, "");
    RawClient leaving = servers.rawLeaf(hub, "");
    for (RawClient leaf : List.of(finishing, leaving)) {
      leaf.send("LMSG a " + LARGE + "\r\nx");
    }
    Await.until("both count", () -> used("input") > 2 * LARGE);
    finishing.send("x".repeat(LARGE - 1) + "\r\n");
    finishing.flush();
    leaving.close();
    Await.until("nothing counts", () -> used("input") == 0);
  }

  @Test
  void shouldCloseALeafNodeThatHoldsTheMemoryAndNoOther() throws IOException {
    RawClient subscriber = servers.client(hub);
    subscriber.subscribe("a", "1");
    subscriber.flush();
    RawClient bystander = servers.rawLeaf(hub, "");
    for (int i = 0; i < 3; i++) { // all the room for large messages
      servers.rawLeaf(hub, "").send("LMSG a " + LARGE + "\r\n" + "x".repeat(10_000));
    }
    Await.until("they hold their room", () -> used("input") > 3 * LARGE);
    long links = used("links");

    servers.rawLeaf(hub, "").send("LMSG a " + LARGE + "\r\n" + "y".repeat(LARGE) + "\r\n");
    assertEquals("y".repeat(LARGE), subscriber.payloadOn("a"));
    assertTrue(used("links") <= links, "one has made room");
    bystander.send("LMSG a 2\r\nok\r\n");
    assertEquals("ok", subscriber.payloadOn("a"));
  }

  @Test
  void shouldRefuseLeafNodesWhileMemoryIsShortAndSayWhy() throws IOException {
    HeapMeter rows =
        context.join().executors().memory().meter("probe_rows", HeapMeter.Kind.LASTING, BUDGET);
    rows.add(BUDGET);
    List<RawClient> admitted = new ArrayList<>();
    for (int i = 0; i < 102; i++) { // the part that links have in any case
      admitted.add(servers.rawLeaf(hub, ""));
    }
    RawClient late = servers.rawLeaf(hub);
    late.send("CONNECT {}\r\n");
    List<String> told = late.untilEnd().stream().map(Frame::line).toList();
    assertEquals("-ERR 'maximum connections exceeded'", told.get(told.size() - 1));
    assertEquals(List.of(), admitted.get(101).flush());

    rows.add(-BUDGET);
    assertEquals(List.of(), servers.rawLeaf(hub, "").flush());
  }
}
