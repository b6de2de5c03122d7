package io.natrium.tools.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.spi.session.Message;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class HeldJobsTest extends TwoSides {

  @Test
  void aStandbySkipsNoJobThatAFormerOrderHasHeld() {
    origin.stream("S", "'subjects':['S.*']");
    origin.consumer("S", "c", ",'metadata':{'natrium.order_by':'subject'}");
    origin.publish("S.a", "first");
    origin.publish("S.a", "held");
    origin.publish("S.b", "other");
    Message first = origin.pull("S", "c");
    assertEquals("other", origin.work("S", "c"));
    origin.consumer("S", "c", "");
    origin.send(Message.of(first.reply(), null, null, new byte[0]));
    origin.publish("S.b", "last");

    migrate("copy --standby").expect(0);
    Run.of(List.of("open", "--to", target.address()), Map.of(), line -> {}).expect(0);
    assertEquals("held", target.work("S", "c"));
  }
}
