package io.natrium.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.natrium.spi.audit.Actor;
import io.natrium.spi.audit.AuditEvent;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.plugin.ServerIdentity;
import io.natrium.spi.session.Message;
import java.lang.management.ManagementFactory;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SumsTest {

  private static final int MAX_KEYS = 400;

  private final RecordFormat format =
      new RecordFormat(new ServerIdentity("ID", "s1", "", ""), InstantSource.system());
  private final Backlog backlog = new Backlog(format, MemoryBudget.of(1 << 30));
  private final ReadSums reads = new ReadSums(format, backlog, MAX_KEYS);

  private static Actor user(String name) {
    return new Actor("A", name, "192.0.2.1", "nats", "");
  }

  private static Message on(String subject) {
    return Message.of(subject, null, null, new byte[0]);
  }

  private List<JsonObject> records() {
    return backlog.first(Integer.MAX_VALUE).stream()
        .map(each -> JsonObject.read(each.body()))
        .toList();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          $JS.API.DIRECT.GET.KV_a.$KV.a.key        | {stream=KV_a} {get=1}
          $JS.hub.API.CONSUMER.MSG.NEXT.S.c        | {domain=hub, stream=S} {pull=1}
          $JS.API.CONSUMER.DURABLE.CREATE.S.c      | {stream=S} {consumer=1}
          $JS.API.STREAM.SNAPSHOT.S                | {stream=S} {backup=1}
          $JS.ACK.S.c.1.2.3.4.5                    | {stream=S} {ack=1}
          $JS.ACK._.HASH.S.c.1.2.3.4.5             | {stream=S} {ack=1}
          $JS.API.STREAM.INFO.S                    | ''
          $JS.API.DIRECT.GET.                      | ''
          $JS.hub                                  | ''
          $JS.                                     | ''
          """)
  void findsTheStreamThatASubjectReads(String subject, String expected) {
    reads.add(user("ann"), "A", on(subject), false);
    reads.flush();

    assertEquals(
        expected.isEmpty() ? List.of() : List.of(expected),
        records().stream()
            .map(each -> each.object("details").members() + " " + each.object("requests").members())
            .toList());
  }

  @Test
  void doesNotRecordTheReaderThatFollowsTheTrail() {
    reads.add(user("auditor"), "A", on("$JS.API.CONSUMER.MSG.NEXT.AUDIT.c"), true);
    reads.add(user("auditor"), "A", on("$JS.ACK.AUDIT.c.1.2.3.4.5"), true);
    reads.flush();

    assertEquals(List.of(), records());
  }

  @Test
  void allocatesNothingForAFurtherRead() {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    Actor ann = user("ann");
    Message pull = on("$JS.API.CONSUMER.MSG.NEXT.S.c");
    reads.add(ann, "A", pull, false);
    long before = threads.getCurrentThreadAllocatedBytes();
    for (int i = 0; i < 100_000; i++) {
      reads.add(ann, "A", pull, false);
    }

    assertTrue(threads.getCurrentThreadAllocatedBytes() - before < 100_000);
  }

  @Test
  void keepsRoomForOtherReadersBesideAFloodOfNames() {
    for (int i = 0; i < 10_000; i++) {
      reads.add(user("eve"), "A", on("$JS.API.DIRECT.GET.S" + i), false);
    }
    reads.add(user("ann"), "A", on("$JS.API.DIRECT.GET.WANTED"), false);
    reads.flush();

    assertEquals(MAX_KEYS / 4 + 2, records().size());
    assertEquals(
        10_001, records().stream().mapToLong(each -> each.object("requests").number("get")).sum());
    assertTrue(records().toString().contains("WANTED"));
  }

  @Test
  void countsTheReadersForWhomThereIsNoRoom() {
    for (int i = 0; i < 1_000; i++) {
      reads.add(user("u" + i), "A", on("$JS.API.DIRECT.GET.S"), false);
    }
    reads.flush();

    assertEquals(MAX_KEYS, records().size());
    assertEquals(1_000 - MAX_KEYS, backlog.recordLosses());
  }

  @Test
  void sumsTheGuessesOfOneAddress() {
    EventSums refusals = new EventSums(format, backlog, MAX_KEYS);
    for (int i = 0; i < 10_000; i++) {
      Actor guess = new Actor("", "u" + i, "192.0.2.1", "nats", "");
      refusals.add(
          new AuditEvent(
              AuditEvent.Kind.REFUSAL, "login", AuditEvent.Outcome.REFUSED, guess, "", Map.of()));
    }
    refusals.flush();

    assertEquals(MAX_KEYS / 4 + 1, records().size());
    assertEquals(10_000, records().stream().mapToLong(each -> each.number("count", 1)).sum());
    assertEquals(0, backlog.lost());
  }
}
