package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.SimulatedWorld.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.spi.session.Message;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A start takes the chunks of a bucket as wholes, and must find the same bucket. Seeded. */
@Tag("slow")
class BucketRestartTest {

  @AutoClose private final SimulatedWorld world = new SimulatedWorld(1);
  private final ArchiveSite site = new ArchiveSite(world, "a", new SimulatedStore(world));

  private void put(String key, String header) {
    byte[] headers = ("NATS/1.0\r\n" + header + "\r\n\r\n").getBytes(UTF_8);
    Message message = Message.of(key, null, header.isEmpty() ? null : headers, key.getBytes(UTF_8));
    site.server.run(() -> site.server.streams.publish("S", message));
  }

  private StreamMessages messages() {
    return site.messages().orElseThrow();
  }

  /** The revisions of each key, as the subject index has them. */
  private Map<String, String> histories() {
    SubjectIndex subjects = messages().subjects();
    Map<String, String> all = new TreeMap<>();
    long[] revisions = new long[SubjectIndex.MAX_SEQUENCES];
    IntStream.range(0, subjects.end())
        .filter(subjects::has)
        .forEach(
            key ->
                all.put(
                    new String(subjects.subject(key), UTF_8),
                    Arrays.toString(Arrays.copyOf(revisions, subjects.sequences(key, revisions)))));
    return all;
  }

  private List<Object> state() {
    return List.of(
        histories(), site.server.messages(), messages().bytes(), messages().subjects().size());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void keepsKeysHistoriesAndTimers(int history) {
    site.start();
    site.succeeds(
        site.server.streams.create(
            SimulatedCluster.stream()
                .numReplicas(1)
                .maxMsgsPerSubject(history)
                .allowMsgTtl(true)
                .build()));
    Random random = new Random(history);
    for (int i = 1; i <= 4000; i++) {
      put("s." + random.nextInt(2000), i % 7 == 0 ? "KV-Operation: DEL" : "");
      if (i % 100 == 0) {
        put("s.brief." + i, i <= 2000 ? "Nats-TTL: 1m" : "");
        world.pass(SECOND / 100);
      }
    }
    world.pass(10 * SECOND);
    site.server.checkpointNow();
    List<Object> before = state();
    long count = messages().count();

    site.server.crash(false);
    site.start();

    assertEquals(before, state());
    world.pass(60 * SECOND);
    assertEquals(count - 20, messages().count());
  }
}
