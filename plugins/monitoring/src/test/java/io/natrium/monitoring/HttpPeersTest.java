package io.natrium.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HttpPeersTest {

  @Test
  void shouldKeepFewerPeersOnASmallHeapAndCountThem() {
    MemoryBudget memory = MemoryBudget.of(32 << 20);
    HttpPeers peers = new HttpPeers(memory, 1 << 20);
    HeapMeter meter =
        memory.meter("monitoring_peers", HeapMeter.Kind.TRANSIENT, (1 << 20) + 32 * 8192);
    List<Channel> channels = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      channels.add(new EmbeddedChannel());
      peers.active(channels.get(i), 0);
    }
    assertEquals(channels.subList(8, 40), channels.stream().filter(Channel::isOpen).toList());
    peers.active(channels.get(39), 1000);
    assertEquals(32 * 8192 + 1000, meter.used());
    channels.forEach(peers::forget);
    assertEquals(0, meter.used());
  }
}
