package io.natrium.system.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class ResidentMemoryTest {

  @Test
  void shouldReadKibibytesAndNoPages() throws IOException {
    String status = "Name:\tjava\nVmHWM:\t  999999 kB\nVmRSS:\t   90112 kB\nRssAnon:\t 7 kB\n";
    assertEquals(88L << 20, ServerStatsDocument.resident(status));
  }

  @Test
  void shouldSayWhenTheSystemDoesNotTell() {
    assertThrows(IOException.class, () -> ServerStatsDocument.resident("Name:\tjava\n"));
  }
}
