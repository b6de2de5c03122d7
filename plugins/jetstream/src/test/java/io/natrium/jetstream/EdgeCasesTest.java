package io.natrium.jetstream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.NatsServer;
import io.natrium.shared.log.StoreContent;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.PublishResult;
import io.natrium.spi.subject.AccountHash;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What clients see at the ends of ranges, and when the server or its accounts come and go. */
@Timeout(60)
class EdgeCasesTest {

  private static final String ENABLED = "A { jetstream: enabled }";
  private static final long FOREVER = Long.MAX_VALUE;

  @TempDir private Path directory;

  private String store = "store";
  private NatsServer server;

  private Path configure(String account) throws IOException {
    return Files.writeString(
        directory.resolve("server.conf"),
        """
        accounts { OTHER {}, %s }
        feature_flags { js_ack_fc_v2: true }
        jetstream { store_dir: '%s', limits { default_max_consumers: -1 } }
        """
            .formatted(account, directory.resolve(store)));
  }

  @BeforeEach
  void start() throws IOException {
    server =
        NatsServer.builder()
            .configFile(configure(ENABLED))
            .withoutListener()
            .plugin("jetstream", new JetStreamPlugin())
            .build()
            .start();
  }

  @AfterEach
  void stop() {
    server.close();
  }

  /** Goes on with what a kill would leave of the store. */
  private void crash() throws IOException {
    Path from = directory.resolve(store);
    store += "-killed";
    for (Map.Entry<Path, byte[]> file : StoreContent.read(from).entrySet()) {
      Path copy = directory.resolve(store).resolve(file.getKey());
      Files.createDirectories(copy.getParent());
      Files.write(copy, file.getValue());
    }
    stop();
    start();
  }

  private void reload(String account) throws Exception {
    configure(account);
    server.reload();
  }

  /** Sends a request; single quotes in the body stand for double ones. */
  private Message request(String subject, String headers, String body) throws InterruptedException {
    BlockingQueue<Message> answers = new LinkedBlockingQueue<>();
    try (InternalClient client = server.client("A")) {
      client.subscribe("inbox", null, answer -> answers.add(answer.copy()));
      byte[] block =
          headers.isEmpty() ? null : ("NATS/1.0\r\n" + headers + "\r\n\r\n").getBytes(UTF_8);
      Message request =
          Message.of(subject, "inbox", block, body.replace('\'', '"').getBytes(UTF_8));
      assertEquals(PublishResult.DELIVERED, client.publish(request));
      return answers.take();
    }
  }

  private JsonObject ask(String subject, String body) throws InterruptedException {
    return JsonObject.read(new String(request(subject, "", body).payload(), UTF_8));
  }

  private JsonObject api(String subject, String body) throws InterruptedException {
    JsonObject answer = ask("$JS.API." + subject, body);
    assertFalse(answer.has("error"), answer::toString);
    return answer;
  }

  private void stream(String fields) throws InterruptedException {
    api("STREAM.CREATE.S", "{'name':'S','subjects':['s.*']," + fields + "}");
  }

  private JsonObject consumer(String fields) throws InterruptedException {
    return api(
        "CONSUMER.CREATE.S.C",
        "{'stream_name':'S','config':{'durable_name':'C','ack_policy':'explicit'," + fields + "}}");
  }

  private void publish(String... subjects) throws InterruptedException {
    for (String subject : subjects) {
      assertFalse(ask(subject, "x").has("error"));
    }
  }

  private Message fetch() throws InterruptedException {
    return request("$JS.API.CONSUMER.MSG.NEXT.S.C", "", "{'batch':1,'no_wait':true}");
  }

  private long messages() throws InterruptedException {
    return api("STREAM.INFO.S", "").object("state").number("messages");
  }

  @Test
  void refusesASubjectThatIsTooLongToMatch() throws Exception {
    String config = "{'name':'S','subjects':['s" + ".*".repeat(2048) + "']}";
    assertEquals(10052, ask("$JS.API.STREAM.CREATE.S", config).object("error").number("err_code"));
  }

  @Test
  void countsAMessageOnceThatSeveralFiltersOfAConsumerMatch() throws Exception {
    api("STREAM.CREATE.S", "{'name':'S','subjects':['s.>']}");
    api(
        "CONSUMER.CREATE.S.C",
        "{'stream_name':'S','config':{'filter_subjects':['s.a.*','s.*.b']}}");
    ask("s.a.b", "");
    assertEquals(1, api("CONSUMER.INFO.S.C", "").number("num_pending"));
  }

  @Test
  void shouldTakeTheLongestDurationsForNever() throws Exception {
    stream("'allow_msg_ttl':true,'max_age':%1$d,'duplicate_window':%1$d".formatted(FOREVER));
    request("s.a", "Nats-TTL: 2400000h\r\nNats-Msg-Id: 1", "x");
    consumer("'ack_wait':%1$d,'inactive_threshold':%1$d".formatted(FOREVER));
    request(fetch().reply(), "", "-NAK {'delay':" + FOREVER + "}");
    assertNull(fetch().reply());
    assertEquals(1, messages());
  }

  @Test
  void shouldAcknowledgeSequencesOfNineteenDigits() throws Exception {
    stream("'retention':'workqueue','first_seq':1800000000000000000");
    consumer("'description':''");
    publish("s.a");
    request(fetch().reply(), "", "+ACK");
    assertEquals(0, messages());
  }

  @Test
  void shouldQuoteTheNameOfAStreamInAcknowledgements() throws Exception {
    api("STREAM.CREATE.a\"b", "{'name':'a\\'b','subjects':['s'],'storage':'memory'}");
    assertEquals("a\"b", ask("s", "x").text("stream"));
  }

  @Test
  void shouldWaitForAStartBeyondTheEndAlsoAfterACrash() throws Exception {
    stream("'storage':'file'");
    consumer("'deliver_policy':'by_start_sequence','opt_start_seq':3");
    publish("s.a");
    assertEquals(0, api("CONSUMER.INFO.S.C", "").number("num_pending"));
    crash();
    publish("s.b", "s.c");
    assertEquals("s.c", fetch().subject());
  }

  @Test
  void shouldNotDisplaceAtARecoveryWhatAnAcknowledgementMadeRoomFor() throws Exception {
    stream("'retention':'workqueue','max_msgs':2");
    consumer("'filter_subject':'s.done'");
    publish("s.kept", "s.done");
    try (InternalClient client = server.client("A")) {
      client.publish(fetch().reply(), new byte[0]);
    }
    publish("s.new");
    crash();
    assertEquals(2, messages());
  }

  @Test
  void shouldKeepInAWorkQueueWhatAConsumerPassesOver() throws Exception {
    stream("'retention':'workqueue','storage':'memory'");
    consumer("'filter_subject':'s.b'");
    publish("s.a", "s.b");
    fetch();
    consumer("'filter_subject':'s.*'");
    api("CONSUMER.RESET.S.C", "{'seq':3}");
    assertEquals(2, messages());
  }

  @Test
  void shouldDeliverTheLastOfEachSubjectAfterAReset() throws Exception {
    stream("'storage':'memory'");
    consumer("'deliver_policy':'last_per_subject','filter_subject':'s.*'");
    publish("s.a", "s.b", "s.a");
    assertEquals(2, api("CONSUMER.RESET.S.C", "").number("num_pending"));
    assertEquals("s.b", fetch().subject());
  }

  @Test
  void shouldNameDomainAndAccountInAcknowledgementsWithTheFlag() throws Exception {
    stream("'storage':'memory'");
    consumer("'description':''");
    publish("s.a");
    String reply = fetch().reply();
    String names = "$JS.ACK._." + AccountHash.of("A") + ".S.C.";
    assertTrue(reply.startsWith(names), reply);
    assertTrue(reply.substring(names.length()).matches("0+1\\.0*1\\.0*1\\.\\d+\\.0+"), reply);
  }

  @Test
  void shouldTellOfAConsumerThatBeginsPausedAndEndsWithItsStream() throws Exception {
    Set<String> events = ConcurrentHashMap.newKeySet();
    try (InternalClient client = server.client("A")) {
      client.subscribe(
          "$JS.EVENT.ADVISORY.CONSUMER.*.S.C",
          null,
          event -> events.add(event.subject().split("\\.")[4]));
      stream("'storage':'memory'");
      consumer("'pause_until':'2200-01-01T00:00:00Z'");
      api("STREAM.DELETE.S", "");
    }
    assertEquals(Set.of("CREATED", "PAUSE", "DELETED"), events);
  }

  @Test
  void shouldNotReserveMoreThanTheMachineHas() throws Exception {
    String huge = "{'name':'S','max_bytes':" + (1L << 60) + ",'storage':";
    String create = "$JS.API.STREAM.CREATE.S";
    assertEquals(10047, ask(create, huge + "'file'}").object("error").number("err_code"));
    assertEquals(10028, ask(create, huge + "'memory'}").object("error").number("err_code"));
  }

  @Test
  void shouldLetStreamsRestWhileTheirAccountIsGoneOrHasNoJetStream() throws Exception {
    stream("'storage':'file'");
    consumer("'description':''");
    reload("A {}");
    try (InternalClient client = server.client("A")) {
      assertEquals(PublishResult.NO_INTEREST, client.publish("s.a", new byte[0]));
    }
    reload(ENABLED);
    publish("s.b");
    reload("");
    reload(ENABLED);
    publish("s.c");
    assertEquals("s.b", fetch().subject());
    assertEquals("s.c", fetch().subject());
  }
}
