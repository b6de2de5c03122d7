package io.natrium.http.login;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.session.ClientSession;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.PublishResult;
import io.natrium.spi.transport.IoLoop;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How the publishes of a login share its loop. */
class PublishQueueTest {

  private static <T> T fake(Class<T> type, InvocationHandler calls) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, calls));
  }

  @Test
  void shouldPublishABacklogInOrderAndInSeveralTasks() {
    Queue<Runnable> tasks = new ArrayDeque<>();
    List<String> published = new ArrayList<>();
    IoLoop loop = fake(IoLoop.class, (self, method, args) -> tasks.add((Runnable) args[0]));
    ClientSession session =
        fake(
            ClientSession.class,
            (self, method, args) -> {
              if (method.getName().equals("publish")) {
                published.add(((Message) args[0]).subject());
              }
              return PublishResult.DELIVERED;
            });
    PublishQueue queue = new PublishQueue(loop, session);
    List<String> subjects = IntStream.range(0, 1000).mapToObj(Integer::toString).toList();
    for (String subject : subjects) {
      queue.add(new Call(loop, subject, new byte[0], new byte[0], Call.NO_REPLY), null);
    }

    tasks.remove().run();
    assertTrue(published.size() < subjects.size());

    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
    assertEquals(subjects, published);
  }
}
