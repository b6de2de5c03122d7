package io.natrium.kernel.trace;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.json.JsonOut;
import org.junit.jupiter.api.Test;

class MessageTraceTest {

  private static final TracePeer PUBLISHER = new TracePeer(PeerKind.CLIENT, 7, "pub", "A");
  private static final TracePeer HERE = new TracePeer(PeerKind.CLIENT, 8, "", "A");
  private static final TracePeer THERE = new TracePeer(PeerKind.CLIENT, 9, "there", "B");

  private static MessageTrace trace(TracePeer publisher, String lines) {
    byte[] block = ("NATS/1.0\r\nNats-Trace-Dest: t\r\n" + lines + "\r\n").getBytes(UTF_8);
    TraceRequest request = TraceRequest.in(block, 0, block.length);
    return new MessageTrace(request, "t", publisher, "foo", 40);
  }

  private static String document(MessageTrace trace) {
    JsonOut out = new JsonOut();
    trace.write(out, o -> o.name("server").value(1));
    return out.text().replaceAll("\"ts\":\"[-0-9T:.]+Z\"", "\"ts\":0");
  }

  @Test
  void shouldWriteEveryKindOfEvent() {
    MessageTrace trace = trace(PUBLISHER, "K: <v>\r\n");
    trace.mapped("bar");
    trace.streamExport("B", "x.bar");
    trace.egress(THERE, "bar", "", null);
    trace.serviceImport("C", "bar", "there");
    trace.egress(HERE, "*", "q", NotDelivered.NO_ECHO);
    assertEquals(
        "{\"server\":1,\"request\":{\"header\":{\"K\":[\"<v>\"],\"Nats-Trace-Dest\":[\"t\"]},"
            + "\"msgsize\":40},\"events\":["
            + "{\"type\":\"in\",\"ts\":0,\"kind\":0,\"cid\":7,\"name\":\"pub\",\"acc\":\"A\","
            + "\"subj\":\"foo\"},"
            + "{\"type\":\"sm\",\"ts\":0,\"to\":\"bar\"},"
            + "{\"type\":\"se\",\"ts\":0,\"acc\":\"B\",\"to\":\"x.bar\"},"
            + "{\"type\":\"eg\",\"ts\":0,\"kind\":0,\"cid\":9,\"name\":\"there\",\"acc\":\"B\","
            + "\"sub\":\"bar\"},"
            + "{\"type\":\"si\",\"ts\":0,\"acc\":\"C\",\"from\":\"bar\",\"to\":\"there\"},"
            + "{\"type\":\"eg\",\"ts\":0,\"kind\":0,\"cid\":8,\"sub\":\"*\",\"queue\":\"q\","
            + "\"error\":\"Not delivered because of no echo\"}]}",
        document(trace));
  }

  @Test
  void shouldSayWhyAMessageGoesNoFurther() {
    MessageTrace trace = trace(PUBLISHER, "");
    trace.refused("because");
    assertTrue(document(trace).endsWith("\"subj\":\"foo\",\"error\":\"because\"}]}"));
  }

  @Test
  void shouldHoldABoundedNumberOfEvents() {
    MessageTrace trace = trace(PUBLISHER, "");
    for (int i = 0; i < 20_000; i++) {
      trace.egress(HERE, "foo", "", null);
    }
    assertEquals(16_384, document(trace).split("\"type\":", -1).length - 1);
  }
}
