package io.natrium.gateway.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.account.AccountSpec;
import io.natrium.spi.account.Accounts;
import io.natrium.testkit.Await;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A server between a gateway and a route that does not have the account X. */
@Timeout(60)
@Tag("slow")
class UnloadedAccountsTest {

  private final List<String> lookups = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Accounts> accounts = new CompletableFuture<>();
  private final SurroundedServer server;
  private final ScriptedPeer route;
  private final ScriptedPeer gateway;

  UnloadedAccountsTest() throws IOException {
    server =
        new SurroundedServer(
            builder ->
                builder
                    .memoryBudget(64 << 20)
                    .plugin(
                        "resolver",
                        context -> {
                          context.accounts().source(lookups::add);
                          accounts.complete(context.accounts());
                        }));
    route = server.route("R1").send("RS+ X >");
    gateway = server.from("EAST");
    await(gateway, "RS+ X >");
    route.flush();
  }

  @AfterEach
  void stop() throws IOException {
    server.close();
  }

  private static String await(ScriptedPeer peer, String start) throws IOException {
    String frame = peer.frame();
    while (!frame.startsWith(start)) {
      frame = peer.frame();
    }
    return frame;
  }

  private static String frames(int count, String form) {
    return IntStream.range(0, count)
        .mapToObj(i -> form.replace("#", "N" + i))
        .collect(Collectors.joining("~"));
  }

  private void assertRelays() throws IOException {
    gateway.send("RMSG X news 2~hi");
    assertEquals("RMSG X news 2~hi", await(route, "RMSG X"));
  }

  @Test
  void shouldKeepTheInterestWhileTheAccountComesAndGoes() throws IOException {
    assertRelays();
    accounts.join().apply(AccountSpec.named("X")).toCompletableFuture().join();
    assertRelays();
    accounts.join().retire("X").toCompletableFuture().join();
    assertRelays();
    await(server.from("WEST"), "RS+ X >");
    assertFalse(gateway.flush().contains("RS- X >"));
    route.close();
    await(gateway, "RS- X >");
  }

  @Test
  void shouldLetNatsServerReadNothingUntilItKnowsTheReadLimits() throws IOException {
    String read = "RMSG X $JS.API.DIRECT.GET.S.secret inbox 0~";
    gateway.send(read);
    assertTrue(await(route, "HMSG X").contains("Natrium-Read-Limit"));
    Await.until("X is looked up", () -> lookups.contains("X"));
    accounts.join().apply(AccountSpec.named("X")).toCompletableFuture().join();
    gateway.send(read);
    assertEquals(read, await(route, "RMSG X"));
  }

  @Test
  void shouldReportItsHopOfATrace() throws IOException {
    ScriptedPeer east = server.to("EAST").send("RS+ X hops");
    east.flush();
    gateway.send("HMSG X news 35 35~NATS/1.0~Nats-Trace-Dest: hops~~");
    assertTrue(await(east, "RMSG X hops").contains("\"name\":\"R1\""));
  }

  @Test
  void shouldForgetAccountsWithoutInterest() throws IOException {
    gateway.send(frames(20_000, "RMSG # news 0~")).flush();
    assertRelays();
    assertEquals(List.of("X"), lookups);
  }

  @Test
  void shouldLeaveRoomForOtherPeersBesideOneWithTooManyAccounts() throws IOException {
    ScriptedPeer greedy = server.route("R2").send(frames(2_000, "RS+ # news"));
    greedy.flush();
    long relayed = gateway.flush().stream().filter(frame -> frame.startsWith("RS+ N")).count();
    assertTrue(relayed > 500 && relayed < 1024, "relayed: " + relayed);
    assertTrue(lookups.size() < 500, "lookups: " + lookups.size());
    route.send("RS+ Y news");
    await(gateway, "RS+ Y news");
    greedy.send(frames(14_000, "RS+ # news")).untilEnd();
    assertRelays();
  }
}
