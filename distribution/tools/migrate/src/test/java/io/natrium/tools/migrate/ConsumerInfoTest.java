package io.natrium.tools.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.spi.json.JsonObject;
import io.natrium.tools.migrate.api.ConsumerInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads the infos that nats-server gives while one message is in flight. */
@Tag("slow")
class ConsumerInfoTest {

  @ParameterizedTest
  @CsvSource({
    "all, 157, 158, true",
    "all, 157, 157, true", // its cluster has not stored the delivery yet
    "by_start_sequence, 0, 100, false",
    "last_per_subject, 157, 158, true",
    "last_per_subject, 157, 157, false"
  })
  void knowsItsFloor(String policy, long floor, long delivered, boolean expected) {
    String info =
        """
        {"config":{"deliver_policy":"%s"},"ack_floor":{"stream_seq":%d},
        "delivered":{"stream_seq":%d},"num_ack_pending":1}
        """
            .formatted(policy, floor, delivered);
    assertEquals(expected, new ConsumerInfo(JsonObject.read(info)).knowsFloor());
  }
}
