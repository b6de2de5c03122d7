package io.natrium.jetstream.ingest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.SubjectTransform;
import io.natrium.jetstream.heap.CachedHeap;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.session.Message;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShardBuffersTest {
  private static final long HEAP = 32 << 20;

  private final MemoryBudget memory = MemoryBudget.of(HEAP);
  private final ShardBuffers buffers = new ShardBuffers(memory, 2);

  @Test
  void shouldKeepNoMessageBehindARound() {
    List<WeakReference<byte[]>> arrays = new ArrayList<>();
    for (ScratchBuffer each :
        List.of(
            buffers.copied,
            buffers.sent,
            buffers.delivered,
            buffers.transformed,
            buffers.unaddressed)) {
      arrays.add(new WeakReference<>(each.of(60_000).buffer()));
    }
    TransformedSubjects transform = new TransformedSubjects(new SubjectTransform("a.*", "b.$1"));
    Message message = message(1);
    transform.of(message, buffers.transforms);
    arrays.add(new WeakReference<>(message.buffer()));
    message.wrap(ScratchBuffer.NONE);

    buffers.release();
    System.gc();
    arrays.forEach(array -> assertNull(array.get()));
    Reference.reachabilityFence(transform);
  }

  @Test
  void shouldCacheTheSubjectsOfAllTransformsInOnePart() {
    HeapMeter meter = CachedHeap.TRANSFORMED_SUBJECTS.meter(memory, 2);
    for (int stream = 0; stream < 10; stream++) {
      TransformedSubjects transform =
          new TransformedSubjects(new SubjectTransform("a.*", "s" + stream + ".$1"));
      for (int subject = 0; subject < 300; subject++) {
        byte[] result = transform.of(message(subject), buffers.transforms);
        assertEquals("s" + stream + '.' + subject, new String(result, UTF_8));
        assertTrue(meter.used() <= HEAP / 128 / 2);
      }
      assertSame(
          transform.of(message(299), buffers.transforms),
          transform.of(message(299), buffers.transforms));
    }
    assertTrue(meter.used() > 0);
  }

  @Test
  void shouldLendOneQueueOfAnswersAgainUnlessItHasOutgrownItsPart() {
    HeapMeter meter = CachedHeap.SPARE_ANSWERS.meter(memory, 2);
    AnswerQueue queue = buffers.answers.take();
    buffers.answers.give(queue);
    assertTrue(meter.used() > 0);
    assertSame(queue, buffers.answers.take());

    queue.add(null, Message.of("a", "r".repeat(200_000), null, new byte[0]), 1, null);
    queue.drop(queue.count, queue.end);
    buffers.answers.give(queue);
    assertEquals(0, meter.used());
    assertNotSame(queue, buffers.answers.take());
  }

  private static Message message(int number) {
    return Message.of("a." + number, null, null, new byte[0]);
  }
}
