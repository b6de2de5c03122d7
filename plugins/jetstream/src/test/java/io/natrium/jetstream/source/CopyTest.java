package io.natrium.jetstream.source;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.ExternalStream;
import io.natrium.jetstream.config.StreamSource;
import io.natrium.jetstream.config.SubjectTransform;
import io.natrium.jetstream.ingest.ScratchBuffer;
import io.natrium.jetstream.ingest.ShardBuffers;
import io.natrium.jetstream.ingest.TransformCache;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What a copy takes over of a message, and what it understands of the delivery. */
class CopyTest {
  private final TransformCache known = new ShardBuffers(MemoryBudget.of(1 << 30), 1).transforms;

  private static Message message(String reply, String... lines) {
    String block = lines.length == 0 ? "" : "NATS/1.0\r\n" + String.join("\r\n", lines);
    byte[] headers = block.isEmpty() ? null : (block + "\r\n\r\n").getBytes(UTF_8);
    return Message.of("a.b", reply, headers, "body".getBytes(UTF_8));
  }

  private static String text(Message message) {
    String all = message.subject() + '|' + HeaderBlock.of(message) + '|';
    return (all + new String(message.payload(), UTF_8)).replace("\r\n", "/");
  }

  @Test
  void shouldTakeOffWhatSpokeToTheOrigin() {
    Message plain = message(null, "Nats-Stream-Source: X 1 > > a.b", "Color: red");
    Message expecting = message(null, "Nats-Expected-Stream: S", "Nats-Batch-Id: 1");
    Copy copy = new Copy(new ScratchBuffer());
    assertSame(plain, copy.mirrored(plain, null));
    assertEquals("a.b||body", text(copy.mirrored(expecting, null)));
    Message both = message(null, "Nats-Expected-Stream: S", "Nats-Stream-Source: X", "Color: red");
    assertEquals(
        "a.b|NATS/1.0/Nats-Stream-Source: X/Color: red//|body", text(copy.mirrored(both, null)));
    copy.sourcedFrom(new Origin(null, false, "O", "a.*", "c", List.of()), "id");
    assertEquals(
        "c|NATS/1.0/Color: red/Nats-Stream-Source: O 7 a.* c a.b id//|body",
        text(copy.sourced(both, "c".getBytes(UTF_8), 7)));
    assertEquals(
        "a.b|NATS/1.0/Nats-Stream-Source: O 8 a.* c a.b id//|body",
        text(copy.sourced(message(null), null, 8)));
  }

  @Test
  void shouldReadBothKindsOfReplySubjects() {
    Delivery delivery = new Delivery();
    for (String middle : List.of("", "hub.12345678.")) {
      assertTrue(delivery.read(message("$JS.ACK." + middle + "O.C.1.22.3.1798031689475576616.4")));
      assertTrue(delivery.isOf("C".getBytes(UTF_8)));
      assertFalse(delivery.isOf("D".getBytes(UTF_8)));
      assertEquals(1, delivery.deliveries());
      assertEquals(22, delivery.sequence());
      assertEquals(3, delivery.number());
      assertEquals(1_798_031_689_475_576_616L, delivery.time());
      assertEquals(4, delivery.pending());
    }
    assertFalse(delivery.read(message("$JS.FC.O.C.1")));
    assertFalse(delivery.read(message(null)));
  }

  @Test
  void shouldNameSourcesAsNatsServerDoes() {
    StreamSource source =
        new StreamSource(
            "WQ",
            0,
            Optional.empty(),
            "",
            List.of(new SubjectTransform("a.*", "b.$1"), new SubjectTransform("c", "")),
            Optional.of(new ExternalStream("RI.JS.API", "RI.DELIVER.SYNC")),
            "",
            "");
    Origin origin = Origin.of(source, false);
    assertEquals("WQ:dpDEksoe a.*\fc b.$1\f>", origin.name());
    assertEquals("b.b", new String(origin.transform(message(null), known), UTF_8));
    assertEquals(null, origin.transform(Message.of("c", null, null, new byte[0]), known));
    assertEquals("RI.JS.API.CONSUMER.INFO", origin.api("CONSUMER.INFO"));
    assertEquals("RI.DELIVER.SYNC.S.id", origin.deliverSubject("id"));
  }
}
