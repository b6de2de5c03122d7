package io.natrium.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.junit.NatsServerTest.Lifecycle;
import io.natrium.kernel.NatsServer;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** Each scope gets the server that it asks for, and gives it back. */
@ExtendWith(NatsServerExtension.class)
@Tag("slow")
class ScopesTest {

  private static final Set<ServerUnderTest> OWN = ConcurrentHashMap.newKeySet();
  private static final Set<ServerUnderTest> SHARED = ConcurrentHashMap.newKeySet();

  @AfterAll
  static void onlySharedServersOutliveTheirClasses(ServerUnderTest outer) {
    assertEquals(3, OWN.size());
    assertTrue(OWN.stream().noneMatch(ServerUnderTest::isRunning));
    assertEquals(2, SHARED.size());
    assertTrue(SHARED.stream().allMatch(ServerUnderTest::isRunning));
    assertFalse(OWN.contains(outer) || SHARED.contains(outer));
  }

  @Nested
  @NatsServerTest(lifecycle = Lifecycle.PER_METHOD, config = "max_payload: 4096")
  class PerMethod {
    @RepeatedTest(2)
    void hasItsOwn(ServerUnderTest server) {
      assertTrue(OWN.add(server));
      assertEquals(4096, server.server().options().limits().maxPayload());
    }
  }

  @Nested
  @NatsServerTest
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  class OneInstance {
    private final String url;

    OneInstance(@ServerUrl String url) {
      this.url = url;
    }

    @Test
    void hasTheServerOfItsConstructor(ServerUnderTest server) {
      assertTrue(OWN.add(server));
      assertEquals(url, server.url());
    }
  }

  abstract static class Sharing {
    @Test
    void runs(ServerUnderTest server) {
      SHARED.add(server);
      assertTrue(server.isRunning());
    }
  }

  @Nested
  @NatsServerTest(lifecycle = Lifecycle.SHARED)
  class First extends Sharing {}

  @Nested
  @NatsServerTest(lifecycle = Lifecycle.SHARED)
  class Second extends Sharing {}

  @Nested
  @NatsServerTest(lifecycle = Lifecycle.SHARED, config = "max_payload: 4096")
  class OtherConfiguration extends Sharing {}

  @Nested
  @NatsServerTest(configResource = "including.conf")
  class Including {
    @Test
    void findsResourcesAndThePluginsOfItsKeys(NatsServer server) {
      assertEquals(2048, server.options().limits().maxPayload());
      assertEquals(1, server.ports().of("websocket").size());
      assertEquals(1, server.ports().of("monitoring").size());
    }
  }
}
