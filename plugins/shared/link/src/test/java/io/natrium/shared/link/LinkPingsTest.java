package io.natrium.shared.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.Registration;
import io.natrium.spi.link.LinkPort;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.session.WireSink;
import io.natrium.spi.transport.IoLoop;
import io.natrium.spi.transport.Outbound;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LinkPingsTest {

  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

  /** A buffer that only counts, and a timer that the test fires. */
  private static final class Line implements Outbound, WireSink, IoLoop {
    long pending;
    int pings;
    Runnable timer = () -> {};

    @Override
    public int gather(ByteBuffer[] into) {
      return 0;
    }

    @Override
    public void written(long bytes) {
      pending -= bytes;
    }

    @Override
    public long pending() {
      return pending;
    }

    @Override
    public boolean write(byte[] bytes, int offset, int length) {
      pending += length;
      pings++;
      return true;
    }

    @Override
    public void flush() {}

    @Override
    public void execute(Runnable task) {
      task.run();
    }

    @Override
    public boolean inLoop() {
      return true;
    }

    @Override
    public Registration schedule(Runnable task, long delay, TimeUnit unit) {
      timer = task;
      return () -> {};
    }
  }

  private final Line line = new Line();
  private final LinkOutbound outbound = new LinkOutbound(line, MemoryBudget.of(1 << 20));
  private final LinkPort port =
      (LinkPort)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {LinkPort.class},
              (self, method, arguments) ->
                  method.getName().equals("wire") ? line : Duration.ofDays(1));
  private boolean isStale;
  private final LinkPings pings =
      new LinkPings(line, port, outbound, Duration.ofSeconds(5), 2, () -> isStale = true);

  @BeforeEach
  void begin() {
    pings.begin();
    line.timer.run();
    outbound.written(line.pending);
    pings.heard(1, 0);
    line.pings = 0;
  }

  private void interval(long taken) {
    assertFalse(isStale);
    outbound.written(taken);
    line.timer.run();
  }

  @Test
  void shouldCountNoPingWhileABacklogAdvances() {
    line.pending = 1 << 20;
    for (int i = 0; i < 10; i++) {
      interval(1000);
    }
    interval(0);
    interval(0);
    assertTrue(isStale);
  }

  @Test
  void shouldNotTakeASocketWithRoomForALivingPeer() {
    for (int i = 0; i < 3; i++) {
      line.pending += 1000;
      interval(line.pending);
    }
    assertTrue(isStale);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldShowLifeToAServerThatSendsMuchAndHearsNothing(boolean sendsToo) {
    for (long now = 0; now <= 20 * SECOND; now += SECOND / 10) {
      line.pending += sendsToo ? 1 : 0;
      outbound.written(line.pending);
      pings.heard(10_000, now);
    }
    assertEquals(sendsToo ? 0 : 10, line.pings);
  }
}
