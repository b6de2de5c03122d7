package io.natrium.kernel.server.accounts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.NatsServer;
import io.natrium.testkit.Await;
import io.natrium.testkit.RawClient;
import io.natrium.testkit.TestServers;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the metric of an export says of a service. */
@Tag("slow")
class ServiceLatencyTest {

  private static final long INTRODUCTION = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long SERVICE = TimeUnit.MILLISECONDS.toNanos(30);

  private static final String ACCOUNTS =
      """
      accounts {
        A { users: [ { user: a, password: a } ], exports: [ { service: s, latency: measures } ] }
        B { users: [ { user: b, password: b } ], imports: [ { service: { account: A, subject: s } } ] }
      }
      """;

  @Test
  void shouldNotTakeTheTimeOfAnIntroductionForARoundTrip() throws Exception {
    try (NatsServer server = TestServers.start(ACCOUNTS);
        RawClient service = late(server, "a");
        RawClient client = late(server, "b")) {
      service.sendLines("SUB s 1", "SUB measures 2");
      assertEquals("", service.settle());
      client.sendLines("SUB back 1");
      long asked = System.nanoTime();
      client.sendLines("PUB s back 0", "");
      String reply = service.line().split(" ")[3];
      service.line();
      pass(SERVICE);
      service.sendLines("PUB " + reply + " 0", "");
      String metric = service.payloadOn("measures");
      long most = System.nanoTime() - asked;
      assertTrue(number(metric, "service") >= SERVICE, metric);
      assertTrue(number(metric, "total") <= most, metric);
      assertTrue(!metric.contains("\"rtt\""), metric);
    }
  }

  /** A user that thinks about its CONNECT, as one does whose server or own program is cold. */
  private static RawClient late(NatsServer server, String user) throws IOException {
    RawClient client = RawClient.greeted(server);
    pass(INTRODUCTION);
    client.sendLines(
        "CONNECT {\"verbose\":false,\"user\":\"%s\",\"pass\":\"%s\"}".formatted(user, user));
    assertEquals("", client.settle());
    return client;
  }

  private static void pass(long nanos) {
    long end = System.nanoTime() + nanos;
    Await.until(Duration.ofNanos(nanos) + " are over", () -> System.nanoTime() - end >= 0);
  }

  private static long number(String json, String name) {
    Matcher found = Pattern.compile('"' + name + "\":(\\d+)").matcher(json);
    assertTrue(found.find(), json);
    return Long.parseLong(found.group(1));
  }
}
