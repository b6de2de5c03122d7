package io.natrium.jetstream.replica;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.jetstream.messages.Ranges;
import io.natrium.jetstream.stream.StreamFixture;
import io.natrium.shared.log.Packed;
import io.natrium.shared.log.Record;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Wishes between this release and those that know nothing of ids in them. */
class IdTransferTest {

  private final Ranges wanted = new Ranges().add(3, 5).add(9, Long.MAX_VALUE);

  @Test
  void shouldLeaveTheRangesOfAWishAsTheyAre() {
    StreamFixture it = new StreamFixture(config -> config.duplicateWindow(Duration.ofMinutes(1)));
    for (int id = 0; id < 50; id++) {
      it.store("s.1", "Nats-Msg-Id", "id" + id);
      it.stream.applied().state(new Record()); // a checkpoint
      Packed wish = wanted.write();
      new IdTransfer(it.stream.ids()).wish(wish);
      assertArrayEquals(wanted.write().toArray(), Ranges.read(wish.toArray()).write().toArray());
      assertEquals(id + 1, IdTransfer.Wish.read(wish.toArray()).last());
    }
  }
}
