package io.natrium.jetstream.api;

import static io.natrium.jetstream.StoreServer.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.kernel.NatsServer;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.Subscription;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Behaviour of nats-server that clients rely on. */
class ClientParityTest {

  private static final String CONFIG =
      """
      accounts {
        HOME {
          jetstream: enabled
          exports: [
            { service: "s.>", response_type: stream }
            { service: "$JS.API.>", response_type: stream }
          ]
        }
        GUEST {
          imports: [
            { service: { account: HOME, subject: "s.>" } }
            { service: { account: HOME, subject: "$JS.API.>" }, to: "js.>" }
          ]
        }
      }
      jetstream { store_dir: '%s', %s }
      """;

  private static final String YEAR_ONE = "0001-01-01T00:00:00Z";

  private final BlockingQueue<Message> got = new LinkedBlockingQueue<>();

  @TempDir private Path directory;
  private NatsServer server;
  private InternalClient home;
  private InternalClient guest;

  @BeforeEach
  void start() {
    start("");
  }

  private void start(String keys) {
    server =
        NatsServer.builder()
            .configText(CONFIG.formatted(directory, keys))
            .withoutListener()
            .plugin("jetstream", new JetStreamPlugin())
            .build()
            .start();
    home = server.client("HOME");
    guest = server.client("GUEST");
    assertEquals(0, error(stream("CREATE", "")));
  }

  @AfterEach
  void stop() {
    home.close();
    guest.close();
    server.close();
  }

  private static Message message(String subject, String reply, String body) {
    return Message.of(subject, reply, null, body.replace('\'', '"').getBytes(UTF_8));
  }

  private static Message request(InternalClient client, Message message) {
    return client.request(message, Duration.ofSeconds(30)).toCompletableFuture().join();
  }

  private static JsonObject json(Message message) {
    return JsonObject.read(new String(message.payload(), UTF_8));
  }

  private JsonObject api(String subject, String body) {
    return json(request(home, message("$JS.API." + subject, null, body)));
  }

  private static long error(JsonObject answer) {
    return answer.object("error").number("err_code");
  }

  private JsonObject stream(String verb, String more) {
    return api(
        "STREAM." + verb + ".S",
        "{'name':'S','subjects':['s.>'],'storage':'memory','allow_direct':true,"
            + "'allow_batched':true,'allow_atomic':true,'allow_msg_ttl':true,"
            + "'allow_msg_schedules':true"
            + more
            + "}");
  }

  private JsonObject consumer(String config) {
    return api(
        "CONSUMER.CREATE.S.C",
        "{'stream_name':'S','config':{'name':'C','ack_policy':'explicit'," + config + "}}");
  }

  private JsonObject info() {
    return api("CONSUMER.INFO.S.C", "");
  }

  private void publish(int count) {
    for (int i = 0; i < count; i++) {
      request(home, message("s.a", null, "job"));
    }
  }

  private Subscription listen(InternalClient client, String subject, String queue) {
    return client.subscribe(subject, queue, message -> got.add(message.copy()));
  }

  private Message next() throws InterruptedException {
    Message message = got.poll(30, TimeUnit.SECONDS);
    assertNotNull(message, "nothing came");
    return message;
  }

  /** Does not touch the consumer, which would make it look for its clients. */
  private boolean isConsumerGone() {
    return api("STREAM.INFO.S", "").object("state").number("consumer_count") == 0;
  }

  @Test
  void pushConsumerWaitsForASubscriberOfItsSubject() throws Exception {
    publish(1);
    home.subscribe("out.*", null, message -> {});
    home.subscribe("out.x", "others", message -> {});
    consumer("'deliver_subject':'out.x'");
    assertFalse(info().flag("push_bound"));
    assertEquals(1, info().number("num_pending"));
    listen(home, "out.x", null);
    assertEquals("s.a", next().subject());
  }

  @Test
  void pushConsumerWaitsForAMemberOfItsGroup() throws Exception {
    publish(1);
    home.subscribe("out.x", null, message -> {});
    home.subscribe("out.x", "others", message -> {});
    Subscription wildcard = home.subscribe("out.*", "workers", message -> {});
    consumer("'deliver_subject':'out.x','deliver_group':'workers'");
    assertFalse(info().flag("push_bound"));
    assertEquals(1, info().number("num_pending"));
    home.unsubscribe(wildcard);
    listen(home, "out.x", "workers");
    assertEquals("s.a", next().subject());
  }

  @Test
  void pushConsumerMovesAsSoonAsItsSubscriberHasLeft() {
    Subscription old = listen(home, "old", null);
    consumer("'durable_name':'C','deliver_subject':'old'");
    assertEquals(10013, error(consumer("'durable_name':'C','deliver_subject':'new'")));
    home.unsubscribe(old);
    assertEquals(0, error(consumer("'durable_name':'C','deliver_subject':'new'")));
  }

  @Test
  void waitingOverflowPullIsServedWhenTheBacklogGrows() throws Exception {
    consumer("'priority_policy':'overflow','priority_groups':['g']");
    publish(1);
    listen(home, "mine", null);
    home.publish(message("$JS.API.CONSUMER.MSG.NEXT.S.C", "mine", "{'group':'g','min_pending':3}"));
    await(() -> info().number("num_waiting") == 1);
    publish(1);
    assertEquals(2, info().number("num_pending"));
    publish(1);
    assertEquals("s.a", next().subject());
  }

  @Test
  void consumerExpiresWhoseWaitingPullHasLostItsClient() throws Exception {
    consumer("'inactive_threshold':60000000000");
    Subscription mine = listen(home, "mine", null);
    home.publish(message("$JS.API.CONSUMER.MSG.NEXT.S.C", "mine", "1"));
    await(() -> info().number("num_waiting") == 1);
    consumer("'inactive_threshold':50000000");
    home.unsubscribe(mine);
    await(this::isConsumerGone);
  }

  @Test
  void yearOneIsAStartTime() {
    publish(2);
    JsonObject created =
        consumer("'deliver_policy':'by_start_time','opt_start_time':'" + YEAR_ONE + "'");
    assertEquals(YEAR_ONE, created.object("config").text("opt_start_time"));
    assertEquals(2, created.number("num_pending"));
    assertEquals(10094, error(consumer("'opt_start_time':'" + YEAR_ONE + "'")));
    String since = "{'start_time':'" + YEAR_ONE + "'}";
    assertEquals(1, api("STREAM.MSG.GET.S", since).object("message").number("seq"));
    assertEquals("1", HeaderBlock.value(direct(since), "Nats-Sequence"));
    String upTo = direct("{'multi_last':['s.>'],'up_to_time':'" + YEAR_ONE + "'}");
    assertTrue(upTo.startsWith("NATS/1.0 404"), upTo);
  }

  private String direct(String body) {
    return HeaderBlock.of(request(home, message("$JS.API.DIRECT.GET.S", null, body)));
  }

  @Test
  void yearOneResumesAPausedConsumer() {
    consumer("'pause_until':'9999-12-31T23:59:59Z'");
    assertTrue(info().flag("paused"));
    api("CONSUMER.PAUSE.S.C", "{'pause_until':'" + YEAR_ONE + "'}");
    assertFalse(info().flag("paused"));
    assertFalse(info().object("config").has("pause_until"));
  }

  @Test
  void mirrorThatStartsInYearOneEqualsOneWithoutAStart() {
    String mirror = "{'name':'M','storage':'memory','mirror':{'name':'S'%s}}";
    api("STREAM.CREATE.M", mirror.formatted(""));
    String withStart = mirror.formatted(",'opt_start_time':'" + YEAR_ONE + "'");
    assertEquals(0, error(api("STREAM.CREATE.M", withStart)));
    assertEquals(0, error(api("STREAM.UPDATE.M", withStart)));
  }

  @Test
  void scheduleAtTimeZeroFiresOnce() throws Exception {
    for (String time : List.of("1970-01-01T00:00:00Z", YEAR_ONE)) {
      String target = "s.target" + time.charAt(0);
      String block =
          "NATS/1.0\r\nNats-Schedule: @at %s\r\nNats-Schedule-Target: %s\r\n\r\n"
              .formatted(time, target);
      request(home, Message.of("s.timer", null, block.getBytes(UTF_8), new byte[0]));
      String last = "{'last_by_subj':'" + target + "'}";
      await(() -> "purge".equals(HeaderBlock.value(direct(last), "Nats-Schedule-Next")));
    }
  }

  @Test
  void copiedTtlHoldsOnceTheMirrorAllowsIt() throws Exception {
    String mirror = "{'name':'M','storage':'memory','mirror':{'name':'S'},'allow_msg_ttl':%s}";
    api("STREAM.CREATE.M", mirror.formatted(false));
    LongSupplier copies = () -> api("STREAM.INFO.M", "").object("state").number("messages");
    publish(1);
    await(() -> copies.getAsLong() == 1);
    request(home, Message.of("s.a", null, HeaderBlock.with("", "Nats-TTL", "1s"), new byte[0]));
    await(() -> api("STREAM.INFO.S", "").object("state").number("messages") == 1);
    assertEquals(2, copies.getAsLong());
    api("STREAM.UPDATE.M", mirror.formatted(true));
    await(() -> copies.getAsLong() == 1);
  }

  @Test
  void updateCannotLowerConsumerLimitsBelowAConsumer() {
    consumer("'max_ack_pending':80,'inactive_threshold':300000000000");
    JsonObject refused = stream("UPDATE", ",'consumer_limits':{'max_ack_pending':79}");
    assertEquals(10069, error(refused));
    assertEquals(
        "change to limits violates consumers: C", refused.object("error").text("description"));
    assertEquals(10069, error(stream("UPDATE", ",'consumer_limits':{'inactive_threshold':1000}")));
    assertEquals(0, error(stream("UPDATE", ",'consumer_limits':{'max_ack_pending':80}")));
  }

  @Test
  void importLeavesNoHeaderBehind() {
    request(home, message("s.a", null, "x"));
    long bytes = api("STREAM.INFO.S", "").object("state").number("bytes");
    request(guest, message("s.a", null, "x"));
    assertFalse(api("STREAM.MSG.GET.S", "{'seq':2}").object("message").has("hdrs"));
    assertEquals(2 * bytes, api("STREAM.INFO.S", "").object("state").number("bytes"));
  }

  @Test
  void fastBatchPassesAnImport() throws Exception {
    listen(guest, "acks.>", null);
    for (int i = 0; i < 3; i++) {
      guest.publish(message("s.a", "acks.b1.10.fail." + (i + 1) + "." + i + ".$FI", "x"));
    }
    assertEquals("ack", json(next()).text("type"));
    JsonObject committed = json(next());
    assertEquals("b1", committed.text("batch"));
    assertEquals(3, committed.number("count"));
    assertFalse(api("STREAM.MSG.GET.S", "{'seq':2}").object("message").has("hdrs"));
  }

  @Test
  void messagesOfAFastBatchShareOneAwaitedReply() throws Exception {
    home.subscribe("s.a", null, message -> got.add(message.copy()));
    guest.publish(message("s.a", "acks.b1.10.fail.1.0.$FI", "x"));
    guest.publish(message("s.a", "acks.b1.10.fail.2.1.$FI", "x"));
    assertEquals(next().reply().replace(".1.0.$FI", ".2.1.$FI"), next().reply());
  }

  /** As an import of nats-server passes it on. */
  @Test
  void fastBatchIsFoundInTheRequestInfo() throws Exception {
    listen(home, "_R_.other.>", null);
    String info = "{\"acc\":\"GUEST\",\"reply\":\"acks.b1.10.fail.1.2.$FI\"}";
    byte[] block = HeaderBlock.with("", "Nats-Request-Info", info);
    home.publish(Message.of("s.a", "_R_.other.1", block, new byte[1]));
    assertEquals("b1", json(next()).text("batch"));
  }

  @Test
  void pullThroughAnImportEndsWithTheRequestersInterest() throws Exception {
    consumer("'durable_name':'C'");
    Subscription mine = listen(guest, "mine", null);
    guest.publish(message("js.CONSUMER.MSG.NEXT.S.C", "mine", "1"));
    await(() -> info().number("num_waiting") == 1);
    guest.unsubscribe(mine);
    assertEquals(0, info().number("num_waiting"));
  }

  @Test
  void waitsForIsInTheConfigOnlyOnRequest() {
    stop();
    start("waits_for_in_config: true");
    publish(1);
    consumer("'durable_name':'C'");
    assertEquals("", info().object("delivered").text("waits_for"));
    assertEquals("", info().text("waits_for"), "strict clients reject unknown fields there");
    assertTrue(info().object("config").object("metadata").has("natrium.waits_for"));
    stop();
    start("");
    publish(1);
    JsonObject created = consumer("'durable_name':'C'").object("config");
    JsonObject listed = api("CONSUMER.LIST.S", "").objects("consumers").get(0);
    assertEquals("a pull request", listed.object("delivered").text("waits_for"));
    assertFalse(listed.object("config").object("metadata").has("natrium.waits_for"));
    assertEquals(created.members(), info().object("config").members());
  }
}
