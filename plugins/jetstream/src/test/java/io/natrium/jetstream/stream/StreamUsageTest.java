package io.natrium.jetstream.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.jetstream.config.Storage;
import io.natrium.shared.log.RecordLog;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When the messages of a stream count in the usage that all shards share. */
class StreamUsageTest {

  private final StreamFixture on = new StreamFixture(config -> config.storage(Storage.FILE));

  private long used() {
    return on.usage.get(Storage.FILE);
  }

  @Test
  void shouldChangeOncePerCommit() {
    List<Long> seen = new ArrayList<>();
    on.log.redirect(
        (RecordLog.Applier)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {RecordLog.Applier.class},
                (proxy, method, arguments) -> {
                  Object result = method.invoke(on.table, arguments);
                  seen.add(used());
                  return result;
                }));
    for (int i = 0; i < 100; i++) {
      on.publish("r", "s.a");
    }
    on.log.store();

    assertEquals(100, on.stream.messages().count());
    assertEquals(List.of(0L, on.stream.messages().bytes()), seen.stream().distinct().toList());
  }

  @Test
  void shouldFillALimitExactlyWhateverTheSizeOfTheCommits() {
    on.store("s.a");
    on.mostBytes = 50 * used();
    on.pass(StreamFixture.SECOND);
    for (int commit = 1; commit <= 12; commit++) {
      for (int i = 0; i < commit; i++) {
        on.publish("r", "s.a");
      }
      on.log.store();
    }

    assertEquals(50, on.stream.messages().count());
    assertEquals(on.mostBytes, used());
  }
}
