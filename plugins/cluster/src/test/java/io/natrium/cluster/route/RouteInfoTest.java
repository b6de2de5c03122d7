package io.natrium.cluster.route;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.natrium.shared.link.ProtocolException;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RouteInfoTest {

  private static RouteInfo withPool(long size) {
    return RouteInfo.of(Map.of("route_pool_size", size));
  }

  @Test
  void shouldRefusePoolsForWhichThereIsNoRoom() {
    assertEquals(3, withPool(3).poolSize());
    assertThrows(ProtocolException.class, () -> withPool(Integer.MAX_VALUE).poolSize());
    assertThrows(ProtocolException.class, () -> withPool((1L << 32) + 3).poolSize());
  }
}
