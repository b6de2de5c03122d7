package io.natrium.tcp.netty;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HandshakeQueueTest {

  private static final int MOST = HandshakeQueue.MOST_UNDER_WAY;

  private final Queue<Runnable> loop = new ArrayDeque<>();
  private final Queue<Runnable> workers = new ArrayDeque<>();
  private final HandshakeQueue queue = new HandshakeQueue(loop::add);
  private final List<Integer> taken = new ArrayList<>();

  private static void runAll(Queue<Runnable> tasks) {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  @Test
  void takesAFewStepsInEachTurnOfTheLoopInTheirOrder() {
    IntStream.range(0, 3 * MOST).forEach(step -> queue.add(() -> taken.add(step), workers::add));
    for (int turn = 1; turn <= 3; turn++) {
      runAll(workers);
      assertEquals(IntStream.range(0, turn * MOST).boxed().toList(), taken);
      runAll(loop);
    }
  }

  @Test
  void goesOnAfterStepsThatFail() {
    for (int step = 0; step < MOST; step++) {
      queue.add(() -> taken.remove(0), workers::add);
      assertThrows(IndexOutOfBoundsException.class, () -> runAll(workers));
    }
    queue.add(() -> taken.add(1), workers::add);
    runAll(loop);
    runAll(workers);
    assertEquals(List.of(1), taken);
  }
}
