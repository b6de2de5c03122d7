package io.natrium.auth.jwt;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import org.junit.jupiter.api.Test;

class TokenCacheTest {
  private static final long HEAP = 1 << 20;

  @Test
  void shouldCountItsTokensAndGiveWay() throws Exception {
    MemoryBudget memory = MemoryBudget.of(HEAP);
    TokenCache cache = new TokenCache(memory);
    HeapMeter meter = memory.meter("jwt_tokens", HeapMeter.Kind.CACHE, HEAP / 8);
    Login login = new Login();
    for (int i = 0; i < 80; i++) {
      login.issuedAt--;
      assertNotNull(cache.user(login.userToken()));
    }
    assertTrue(meter.used() > HEAP / 10 && meter.used() <= HEAP / 8, meter.used() + " bytes");

    memory.meter("others", HeapMeter.Kind.LASTING, HEAP).add(HEAP);
    memory.dueShrinkers().forEach(Runnable::run);
    assertTrue(meter.used() <= HEAP / 32, meter.used() + " bytes");
    assertNotNull(cache.user(login.userToken()));
  }
}
