package io.natrium.auth.jwt.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.auth.basic.BasicAuthPlugin;
import io.natrium.auth.jwt.JwtAuthPlugin;
import io.natrium.cluster.ClusterPlugin;
import io.natrium.junit.ReservedPorts;
import io.natrium.kernel.NatsServer;
import io.natrium.tcp.TcpPlugin;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Servers of a cluster that know an account when its first user comes. */
@Timeout(60)
@Tag("slow")
class OperatorClusterTest {

  private static final TokenKey OPERATOR = TokenKey.operator();
  private static final TokenKey SYSTEM = TokenKey.account();
  private static final TokenKey EARLY = TokenKey.account();
  private static final TokenKey LATE = TokenKey.account();

  private static NatsServer start(String resolver, String cluster, TokenKey... accounts) {
    return NatsServer.builder()
        .configText(
            """
            listen: "127.0.0.1:-1"
            operator: "%s"
            authorization { timeout: 30 }
            resolver: %s
            resolver_preload { %s }
            cluster { name: C, pool_size: -1, %s }
            """
                .formatted(
                    OPERATOR.operatorToken(SYSTEM),
                    resolver,
                    Stream.of(accounts)
                        .map(one -> one.name() + ": \"" + OPERATOR.accountToken(one, "") + '"')
                        .collect(Collectors.joining(", ")),
                    cluster))
        .plugin("tcp", new TcpPlugin())
        .plugin("auth-basic", new BasicAuthPlugin())
        .plugin("auth-jwt", new JwtAuthPlugin())
        .plugin("cluster", new ClusterPlugin())
        .build()
        .start();
  }

  private static RawClient connect(NatsServer server, TokenKey account) throws IOException {
    TokenKey user = TokenKey.user();
    RawClient client = user.connect(server, account.userToken(user, ""));
    assertEquals("", verdict(client));
    return client;
  }

  /** What comes before the first PONG, without the INFO that tells of a new route. */
  private static String verdict(RawClient client) throws IOException {
    return client.settle().replaceAll("INFO [^|]*\\|?", "");
  }

  private static String listen(int port) {
    return "listen: \"127.0.0.1:" + port + '"';
  }

  private static String routeTo(int port) {
    return listen(-1) + ", routes: [\"nats-route://127.0.0.1:" + port + "\"]";
  }

  @Test
  void shouldKeepInterestInAccountsThatComeLater() throws IOException {
    int port = ReservedPorts.next();
    try (NatsServer one = start("MEMORY", listen(port), SYSTEM, EARLY, LATE);
        NatsServer two = start("MEMORY", routeTo(port), SYSTEM, EARLY, LATE);
        RawClient subscriber = connect(one, LATE);
        RawClient witness = connect(one, EARLY);
        RawClient asking = connect(two, EARLY)) {
      subscriber.sendLines("SUB news 1");
      subscriber.settle();
      // A new route tells the existing interest in any order. The second mark comes after all of
      // it.
      for (String mark : List.of("linked", "ready")) {
        witness.sendLines("SUB " + mark + ' ' + mark);
        while (!witness.settle().contains("MSG " + mark)) {
          asking.sendLines("PUB " + mark + " 0", "");
        }
      }
      try (RawClient publisher = connect(two, LATE)) {
        publisher.sendLines("PUB news 2", "hi");
        assertEquals("hi", subscriber.payloadOn("news"));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"type: full, interval: \"50ms\"", "type: cache", "type: full, interval: \"1h\""})
  void shouldGetTokensFromOtherServers(String resolver, @TempDir Path first, @TempDir Path second)
      throws IOException {
    int port = ReservedPorts.next();
    String full = "{ type: full, dir: '" + first + "' }";
    String other = "{ " + resolver + ", dir: '" + second + "' }";
    TokenKey user = TokenKey.user();
    try (NatsServer one = start(full, listen(port), SYSTEM, EARLY);
        NatsServer two = start(other, routeTo(port), SYSTEM)) {
      String answer = "-ERR";
      while (answer.startsWith("-ERR")) {
        try (RawClient client = user.connect(two, EARLY.userToken(user, ""))) {
          answer = verdict(client);
        }
      }
      assertEquals("", answer);
    }
  }
}
