package io.natrium.jetstream.server.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.jetstream.stream.Stream;
import io.natrium.kernel.NatsServer;
import io.natrium.kernel.account.Account;
import io.natrium.spi.session.InternalClient;
import io.natrium.testkit.Await;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deleted streams and removed accounts leave the heap of a server that keeps running. */
@Tag("slow")
class LeftoversTest {

  private static final int ACCOUNTS = 20;

  @TempDir Path folder;

  @Test
  void shouldNotStayOnTheHeap() throws Exception {
    try (NatsServer server =
        NatsServer.builder()
            .configFile(configure(ACCOUNTS))
            .withoutListener()
            .plugin("jetstream", new JetStreamPlugin())
            .build()) {
      server.start();
      for (int account = 0; account < ACCOUNTS; account++) {
        useStream(server, account);
      }
      String before = histogram();
      assertTrue(count(before, Stream.class) >= ACCOUNTS);

      for (int account = 0; account < ACCOUNTS; account++) {
        ask(server, account, "$JS.API.STREAM.DELETE.S", "");
      }
      configure(1);
      server.reload();
      configure(2);
      server.reload();

      awaitFewer(before, Stream.class);
      awaitFewer(before, Account.class);
      configure(ACCOUNTS);
      server.reload();
      useStream(server, ACCOUNTS - 1);
    }
  }

  private Path configure(int accounts) throws IOException {
    StringBuilder text =
        new StringBuilder("jetstream { store_dir: '" + folder + "' }\naccounts {\n");
    for (int account = 0; account < accounts; account++) {
      text.append("A").append(account).append(" { jetstream: enabled }\n");
    }
    return Files.writeString(folder.resolve("server.conf"), text.append("}\n"));
  }

  private static void useStream(NatsServer server, int account) {
    ask(
        server,
        account,
        "$JS.API.STREAM.CREATE.S",
        "{\"name\":\"S\",\"max_age\":" + Duration.ofDays(1).toNanos() + "}");
    ask(server, account, "S", "expires tomorrow");
  }

  private static void ask(NatsServer server, int account, String subject, String body) {
    try (InternalClient client = server.client("A" + account)) {
      String answer =
          new String(
              client
                  .request(subject, body.getBytes(UTF_8), Duration.ofMinutes(1))
                  .toCompletableFuture()
                  .join()
                  .payload(),
              UTF_8);
      assertFalse(answer.contains("\"error\""), answer);
    }
  }

  /** Reused buffers may still refer to the last few. */
  private static void awaitFewer(String before, Class<?> type) {
    Await.until(
        "fewer of " + type, () -> count(histogram(), type) <= count(before, type) - ACCOUNTS / 2);
  }

  private static long count(String histogram, Class<?> type) {
    return histogram
        .lines()
        .filter(line -> line.endsWith(" " + type.getName()))
        .mapToLong(line -> Long.parseLong(line.strip().split(" +", -1)[1]))
        .sum();
  }

  /** Of the live objects. */
  private static String histogram() {
    try {
      return (String)
          ManagementFactory.getPlatformMBeanServer()
              .invoke(
                  new ObjectName("com.sun.management:type=DiagnosticCommand"),
                  "gcClassHistogram",
                  new Object[] {new String[0]},
                  new String[] {String[].class.getName()});
    } catch (JMException e) {
      throw new AssertionError(e);
    }
  }
}
