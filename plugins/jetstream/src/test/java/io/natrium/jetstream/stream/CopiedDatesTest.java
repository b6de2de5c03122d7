package io.natrium.jetstream.stream;

import static io.natrium.jetstream.stream.StreamFixture.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.time.WallClock;
import io.natrium.spi.session.Message;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class CopiedDatesTest {
  private final StreamFixture it =
      new StreamFixture(config -> config.maxAge(Duration.ofSeconds(1000)));

  CopiedDatesTest() {
    it.now = WallClock.EARLIEST + 1_000_000 * SECOND;
  }

  private void mirror(long date) {
    Copying copying = it.stream.copying();
    copying.mirror(Message.of("s.a", null, null, new byte[0]), copying.next(), date, it.now);
    it.log.store();
    assertEquals(date, copying.lastTime());
  }

  @Test
  void keepsTheDatesOfAnOriginWhoseClockStepsAndExpiresEachInTime() {
    mirror(it.now - 900 * SECOND);
    mirror(it.now + 9000 * SECOND);
    mirror(it.now - 9000 * SECOND);
    it.pass(101 * SECOND);
    assertEquals("2 3", it.messages());
    it.pass(900 * SECOND);
    assertEquals("", it.messages());
  }

  @Test
  void boundsItsStateAndExpiresNothingEarlyAfterAnyNumberOfSteps() {
    for (int i = 0; i < 900; i++) {
      mirror(it.now - i * 100L * SECOND);
      it.pass(SECOND);
    }
    assertTrue(it.stream.messages().timeline().stepsBack().length < 4096);
    it.pass(99 * SECOND);
    assertEquals(900, it.stream.messages().count());
    it.pass(902 * SECOND);
    assertEquals("", it.messages());
  }
}
