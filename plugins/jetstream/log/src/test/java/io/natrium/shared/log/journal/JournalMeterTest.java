package io.natrium.shared.log.journal;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.store.Journal;
import io.natrium.spi.store.JournalProvider;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class JournalMeterTest {

  private static final class Faulty implements JournalProvider {
    @Override
    public String kind() {
      return "faulty";
    }

    @Override
    public Journal open(Path directory, long segmentSize) {
      return (Journal)
          Proxy.newProxyInstance(
              Journal.class.getClassLoader(),
              new Class<?>[] {Journal.class},
              (journal, method, arguments) -> {
                throw new IllegalStateException("a mistake");
              });
    }
  }

  @Test
  void treatsAnUncheckedExceptionAsAFailureOfTheDisk() throws IOException {
    JournalMeter meter = new JournalMeter();
    Journal journal = meter.around(new Faulty()).open(Path.of("journal"), 1024);
    assertThrows(IOException.class, () -> journal.append(ByteBuffer.allocate(4)));
    assertThrows(IOException.class, journal::force);
    assertTrue(meter.problem(MonitorRequest.EMPTY).isPresent());
  }
}
