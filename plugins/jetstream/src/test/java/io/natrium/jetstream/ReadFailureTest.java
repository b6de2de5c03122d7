package io.natrium.jetstream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.advisory.Advisories;
import io.natrium.shared.log.FaultyJournals;
import io.natrium.shared.log.FaultyJournals.Fault;
import io.natrium.shared.log.journal.FileJournals;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.monitor.Monitoring;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import io.natrium.spi.store.JournalProvider;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server whose reads fail for a while deletes nothing, skips nothing and denies nothing. */
class ReadFailureTest {

  private static final String FAULTY = "journal: faulty";
  private static final int MESSAGES = 20;

  private final FaultyJournals disk = new FaultyJournals(new FileJournals());
  private StoreServer server;
  private Monitoring monitoring;

  @BeforeEach
  void start(@TempDir Path directory) {
    ServerPlugin journals =
        new ServerPlugin() {
          @Override
          public void declare(Declaration declaration) {
            declaration.provides(JournalProvider.class);
          }

          @Override
          public void start(PluginContext context) {
            monitoring = context.monitoring();
            context.publish(JournalProvider.class, disk);
          }
        };
    server = new StoreServer(directory).with("faulty", journals).start(FAULTY);
  }

  @AfterEach
  void stop() {
    disk.heal();
    server.close();
  }

  private void create(String more) {
    assertFalse(
        server.api("STREAM.CREATE.S", "{'name':'S','subjects':['s.>']," + more + "}").has("error"));
  }

  private void consumer(String name, String more) {
    String config = "{'stream_name':'S','config':{'durable_name':'%s','ack_policy':'explicit'%s}}";
    assertFalse(server.api("CONSUMER.CREATE.S." + name, config.formatted(name, more)).has("error"));
  }

  private void fill() {
    IntStream.rangeClosed(1, MESSAGES).forEach(number -> server.ask("s.a", "m" + number));
  }

  /** Restarts, so that no message is cached, and lets all reads fail. */
  private void failReads() {
    server.start(FAULTY);
    disk.fail(Fault.READ);
  }

  private void awaitFailures(int count) throws Exception {
    int before = disk.injected();
    StoreServer.await(() -> disk.injected() >= before + count);
  }

  private BlockingQueue<Message> ask(String subject, String body) {
    BlockingQueue<Message> answers = new LinkedBlockingQueue<>();
    String inbox = "inbox." + Advisories.id();
    server.client().subscribe(inbox, null, message -> answers.add(message.copy()));
    server
        .client()
        .publish(Message.of(subject, inbox, null, body.replace('\'', '"').getBytes(UTF_8)));
    return answers;
  }

  private BlockingQueue<Message> pull(String consumer) {
    return ask("$JS.API.CONSUMER.MSG.NEXT.S." + consumer, "{'batch':" + MESSAGES + "}");
  }

  private static List<Message> takeAll(BlockingQueue<Message> deliveries) throws Exception {
    List<Message> all = new ArrayList<>();
    for (int number = 1; number <= MESSAGES; number++) {
      all.add(deliveries.poll(30, TimeUnit.SECONDS));
      assertEquals("m" + number, new String(all.get(number - 1).payload(), UTF_8));
    }
    return all;
  }

  private String health(String... flags) {
    MonitorRequest request = MonitorRequest.EMPTY;
    for (String flag : flags) {
      request = request.with(flag, true);
    }
    JsonOut out = new JsonOut();
    monitoring.byName("HEALTHZ").orElseThrow().answer(request, out);
    return out.text();
  }

  @ParameterizedTest
  @ValueSource(strings = {"limits", "workqueue", "interest"})
  void shouldDeliverEveryMessageOnceItCanBeRead(String retention) throws Exception {
    create("'retention':'" + retention + "'");
    consumer("C", "");
    fill();
    failReads();

    BlockingQueue<Message> deliveries = pull("C");
    awaitFailures(6);

    assertTrue(health().contains("cannot read segment"), health());
    assertFalse(health("js-server-only").contains("cannot read"));
    assertEquals(MESSAGES, server.api("CONSUMER.INFO.S.C", "").number("num_pending"));
    disk.heal();
    takeAll(deliveries);
    assertFalse(server.state("S").has("lost"));
    assertFalse(health().contains("cannot read"), health());
  }

  @Test
  void shouldKeepMessagesThatWaitForRedelivery() throws Exception {
    create("'retention':'workqueue'");
    consumer("C", "");
    fill();
    List<Message> first = takeAll(pull("C"));
    failReads();

    first.forEach(each -> server.ask(each.reply(), "-NAK"));
    BlockingQueue<Message> again = pull("C");
    awaitFailures(6);

    disk.heal();
    takeAll(again);
    assertEquals(MESSAGES, server.state("S").number("messages"));
  }

  @Test
  void shouldKeepWhatAnotherConsumerStillNeeds() throws Exception {
    create("'retention':'interest'");
    consumer("C", ",'filter_subject':'s.a'");
    consumer("D", ",'filter_subject':'s.*'");
    fill();
    List<Message> first = takeAll(pull("C"));
    failReads();

    first.forEach(each -> server.ask(each.reply(), "+ACK"));

    disk.heal();
    takeAll(pull("D"));
  }

  @Test
  void shouldKeepADeadLetterUntilItCanBeRead() throws Exception {
    create("'retention':'workqueue'");
    server.api("STREAM.CREATE.DEAD", "{'name':'DEAD'}");
    consumer("C", ",'metadata':{'natrium.dead_letter':'DEAD'}");
    fill();
    Message first = takeAll(pull("C")).get(0);
    failReads();

    server.ask(first.reply(), "+TERM");
    StoreServer.await(() -> disk.injected() > 0);

    disk.heal();
    StoreServer.await(() -> server.state("DEAD").number("messages") == 1);
    assertEquals("m1", server.payload("DEAD", 1));
  }

  @Test
  void shouldAnswerGetsWithAnErrorOtherThanNotFound() throws Exception {
    create("'allow_direct':true");
    fill();
    String time = server.api("STREAM.MSG.GET.S", "{'seq':2}").object("message").text("time");
    String since = "'" + Instant.parse(time).plusNanos(1) + "'";
    failReads();

    for (String get :
        List.of("{'seq':1}", "{'last_by_subj':'s.a'}", "{'start_time':" + since + "}")) {
      assertEquals(
          10051, server.api("STREAM.MSG.GET.S", get).object("error").number("err_code"), get);
    }
    for (String get :
        List.of(
            "{'seq':1}",
            "{'last_by_subj':'s.a'}",
            "{'seq':1,'batch':5}",
            "{'multi_last':['s.>']}",
            "{'start_time':" + since + "}")) {
      Message answer = ask("$JS.API.DIRECT.GET.S", get).poll(30, TimeUnit.SECONDS);
      assertTrue(HeaderBlock.of(answer).startsWith("NATS/1.0 500"), get + HeaderBlock.of(answer));
    }
    assertEquals(
        10037, server.api("STREAM.MSG.GET.S", "{'seq':99}").object("error").number("err_code"));

    disk.heal();
    assertFalse(health().contains("cannot read"), "the health check repeats the read by itself");
  }

  @Test
  void shouldFailABackup() throws Exception {
    create("'retention':'limits'");
    fill();
    failReads();
    BlockingQueue<Message> chunks = new LinkedBlockingQueue<>();
    server.client().subscribe("backup", null, message -> chunks.add(message.copy()));

    server.api("STREAM.SNAPSHOT.S", "{'deliver_subject':'backup'}");

    assertTrue(HeaderBlock.of(chunks.poll(30, TimeUnit.SECONDS)).startsWith("NATS/1.0 500"));
  }

  @Test
  void shouldRejectAnIncrementWhoseCounterCannotBeRead() {
    create("'allow_msg_counter':true");
    server.ask("s.a", "Nats-Incr: 5", new byte[0]);
    failReads();

    assertEquals(
        10051, server.ask("s.a", "Nats-Incr: 1", new byte[0]).object("error").number("err_code"));

    disk.heal();
    assertEquals("6", server.ask("s.a", "Nats-Incr: 1", new byte[0]).text("val"));
  }

  @Test
  void shouldFireAScheduleOnceItCanBeRead() throws Exception {
    create("'allow_msg_schedules':true");
    disk.fail(Fault.READ);

    server.ask(
        "s.later",
        "Nats-Schedule: @at 2020-01-01T00:00:00Z\r\nNats-Schedule-Target: s.a",
        "job".getBytes(UTF_8));
    StoreServer.await(() -> disk.injected() > 0);

    disk.heal();
    StoreServer.await(() -> server.state("S").number("last_seq") == 2);
    assertEquals("job", server.payload("S", 2));
  }

  @Test
  void shouldNotStartWithAStoreThatItCannotRead() {
    create("'retention':'limits'");
    fill();
    server.close();
    disk.fail(Fault.READ);

    RuntimeException refusal = assertThrows(RuntimeException.class, () -> server.start(FAULTY));

    assertTrue(refusal.getMessage().contains("cannot read segment"), refusal.getMessage());
    disk.heal();
    assertEquals(MESSAGES, server.start(FAULTY).state("S").number("messages"));
  }
}
