package io.natrium.mqtt.inbound;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.natrium.mqtt.codec.PacketException;
import io.natrium.mqtt.codec.ReasonCode;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import org.junit.jupiter.api.Test;

class TopicAliasesTest {
  private static final byte[] TOPIC = new byte[10_000];

  private final HeapMeter meter =
      MemoryBudget.of(1 << 30).meter("aliases", HeapMeter.Kind.LASTING, 100_000);

  @Test
  void shouldCountTopicsAndRefuseTheLargestHolder() throws PacketException {
    TopicAliases large = new TopicAliases(meter);

    for (int alias = 1; alias <= 8; alias++) {
      large.put(alias, TOPIC, 0, TOPIC.length);
    }

    PacketException refused =
        assertThrows(PacketException.class, () -> large.put(9, TOPIC, 0, TOPIC.length));
    assertEquals(ReasonCode.QUOTA_EXCEEDED, refused.reason());

    TopicAliases small = new TopicAliases(meter);
    small.put(1, TOPIC, 0, 50);
    large.put(1, TOPIC, 0, 50);
    large.clear();
    small.clear();
    assertEquals(0, meter.used());
  }
}
