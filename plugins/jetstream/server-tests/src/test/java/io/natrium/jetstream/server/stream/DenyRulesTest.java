package io.natrium.jetstream.server.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.spi.json.JsonObject;
import io.natrium.testkit.EmbeddedServer;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.KeyValue;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Subscription;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.impl.Headers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Deny rules and stored messages in the global account, without any option. */
@Timeout(60)
@Tag("slow")
class DenyRulesTest {

  private static final Duration WAIT = Duration.ofSeconds(20);
  private static final String CONFIG =
      """
      port: -1
      %s
      jetstream { store_dir: '%s' }
      authorization { users: [
        { user: admin, password: p }
        { user: intern, password: p,
          permissions: { subscribe: { deny: ["staff.salary.>", "$KV.b.secret"] } } }
        { user: ops, password: p, permissions: { subscribe: { deny: ["$SYS.>", "_INBOX.admin.>"] } } }
        { user: worker, password: p, permissions: { subscribe: "_INBOX.>" } }
      ] }
      """;

  private static final String RENAMING = "'subject_transforms':[{'src':'>','dest':'copy.>'}]";
  private static final String REPUBLISHING = "'republish':{'src':'>','dest':'out.>'}";

  @TempDir Path directory;
  private EmbeddedServer server;
  private final List<Connection> clients = new ArrayList<>();
  private Connection admin;
  private Connection intern;

  private void start(String option) throws Exception {
    server =
        EmbeddedServer.start(
            CONFIG.formatted(option, directory),
            builder -> builder.plugin("jetstream", new JetStreamPlugin()));
    admin = connect("admin");
    intern = connect("intern");
  }

  /** Message 1 of STAFF is denied to the intern, and message 2 is not. */
  @BeforeEach
  void fill() throws Exception {
    start("");
    assertEquals(0, stream(admin, "STAFF", "'subjects':['staff.>'],'allow_direct':true"));
    admin.jetStream().publish("staff.salary.ann", "secret".getBytes(UTF_8));
    admin.jetStream().publish("staff.phone.ann", "open".getBytes(UTF_8));
  }

  @AfterEach
  void stop() throws Exception {
    for (Connection client : clients) {
      client.close();
    }
    server.close();
  }

  private Connection connect(String user) throws Exception {
    Connection client = Nats.connect(server.clientOptions().userInfo(user, "p").build());
    clients.add(client);
    return client;
  }

  private static byte[] json(String text) {
    return text.replace('\'', '"').getBytes(UTF_8);
  }

  /** The code of the error, 0 for none. */
  private static long api(Connection user, String subject, String body) throws Exception {
    return error(user.request("$JS.API." + subject, json(body), WAIT));
  }

  private static long error(Message answer) {
    return JsonObject.read(new String(answer.getData(), UTF_8)).object("error").number("err_code");
  }

  private static long stream(Connection user, String name, String fields) throws Exception {
    return api(user, "STREAM.CREATE." + name, "{'name':'" + name + "'," + fields + "}");
  }

  private static long update(Connection user, String name, String fields) throws Exception {
    return api(user, "STREAM.UPDATE." + name, "{'name':'" + name + "'," + fields + "}");
  }

  private static long consumer(Connection user, String stream, String name, String fields)
      throws Exception {
    return api(
        user,
        "CONSUMER.CREATE." + stream + '.' + name,
        "{'stream_name':'%s','config':{'durable_name':'%s'%s}}".formatted(stream, name, fields));
  }

  /** The payloads, or the statuses, of the first answers. */
  private static List<String> answers(Connection user, String subject, String body, int count)
      throws Exception {
    Subscription inbox = user.subscribe(user.createInbox());
    user.publish("$JS.API." + subject, inbox.getSubject(), json(body));
    List<String> all = new ArrayList<>();
    while (all.size() < count) {
      Message next = inbox.nextMessage(WAIT);
      all.add(
          next.isStatusMessage()
              ? String.valueOf(next.getStatus().getCode())
              : new String(next.getData(), UTF_8));
    }
    return all;
  }

  private static String get(Connection user, String stream, String body) throws Exception {
    return answers(user, "DIRECT.GET." + stream, body, 1).get(0);
  }

  @Test
  void shouldRefuseWhatReadsADeniedSubject() throws Exception {
    consumer(admin, "STAFF", "all", "");
    for (String body :
        List.of("{'seq':1}", "{'last_by_subj':'staff.salary.ann'}", "{'next_by_subj':'>'}")) {
      assertEquals("403", get(intern, "STAFF", body), body);
      assertEquals(19001, api(intern, "STREAM.MSG.GET.STAFF", body), body);
    }
    assertEquals("403", get(intern, "STAFF", "{'seq':1,'batch':9}"));
    assertEquals("403", get(intern, "STAFF", "{'multi_last':['staff.*.ann']}"));
    assertEquals(List.of("403"), answers(intern, "CONSUMER.MSG.NEXT.STAFF.all", "1", 1));
    assertEquals(19001, consumer(intern, "STAFF", "own", ""));
    assertEquals(19001, api(intern, "STREAM.INFO.STAFF", "{'subjects_filter':'>'}"));
    assertEquals(19001, api(intern, "STREAM.SNAPSHOT.STAFF", "{'deliver_subject':'to'}"));
    assertEquals(19001, stream(intern, "COPY", "'mirror':{'name':'STAFF'}"));
    assertEquals(19001, update(intern, "STAFF", "'subjects':['staff.>']," + REPUBLISHING));
    assertEquals(
        19001,
        stream(intern, "COPY", "'sources':[{'name':'X','external':{'api':'a'}," + RENAMING + "}]"));
  }

  @Test
  void shouldAllowTheRestOfThatStream() throws Exception {
    consumer(admin, "STAFF", "all", "");

    assertEquals("open", get(intern, "STAFF", "{'seq':2}"));
    assertEquals(0, consumer(intern, "STAFF", "own", ",'filter_subject':'staff.phone.>'"));
    assertEquals(List.of("open"), answers(intern, "CONSUMER.MSG.NEXT.STAFF.own", "1", 1));
    assertEquals(0, api(intern, "STREAM.INFO.STAFF", "{'subjects_filter':'staff.phone.*'}"));
    assertEquals(0, api(intern, "CONSUMER.INFO.STAFF.all", ""));
    assertEquals(0, api(intern, "CONSUMER.LIST.STAFF", ""));
    assertEquals(0, stream(intern, "STAFF", "'subjects':['staff.>'],'allow_direct':true"));
    String phones = "'sources':[{'name':'STAFF','filter_subject':'staff.phone.>'}],";
    assertEquals(0, stream(intern, "PHONES", phones + REPUBLISHING));
    assertEquals("secret", get(connect("worker"), "STAFF", "{'seq':1}"));
  }

  @Test
  void shouldAllowEverythingWhereNoRuleOverlaps() throws Exception {
    for (String name : List.of("intern", "ops")) {
      Connection user = connect(name);
      String own = "'subjects':['" + name + ".>'],'allow_direct':true,";
      String transform = "'subject_transform':{'src':'>','dest':'kept.>'},";
      assertEquals(0, stream(user, name, own + transform + REPUBLISHING));
      user.jetStream().publish(name + ".x", "one".getBytes(UTF_8));

      assertEquals(
          List.of("one", "204"), answers(user, "DIRECT.GET." + name, "{'seq':1,'batch':9}", 2));
      assertEquals("404", get(user, name, "{'last_by_subj':'staff.salary.ann'}"));
      assertEquals(0, consumer(user, name, "all", ""));
      assertEquals(List.of("one"), answers(user, "CONSUMER.MSG.NEXT." + name + ".all", "1", 1));
      assertEquals(0, api(user, "STREAM.INFO." + name, "{'subjects_filter':'>'}"));
      assertEquals(0, api(user, "STREAM.SNAPSHOT." + name, "{'deliver_subject':'to'}"));
      assertEquals(0, api(user, "STREAM.RESTORE.R" + name, "{'config':{},'state':{}}"));
      assertEquals(
          0, stream(user, "S" + name, "'sources':[{'name':'" + name + "'," + RENAMING + "}]"));
      assertEquals(0, stream(user, "M" + name, "'mirror':{'name':'X','external':{'api':'a'}}"));
      assertEquals(0, consumer(user, "M" + name, "all", ""));
      assertEquals(0, api(user, "STREAM.SNAPSHOT.M" + name, "{'deliver_subject':'to'}"));
    }
    assertEquals(
        0,
        stream(
            connect("ops"),
            "FAR",
            "'sources':[{'name':'X','external':{'api':'a'}," + RENAMING + "}]"));
  }

  @Test
  void shouldProtectSubjectsThatAStreamNoLongerListensTo() throws Exception {
    assertEquals(0, update(admin, "STAFF", "'subjects':['staff.phone.>'],'allow_direct':true"));
    consumer(admin, "STAFF", "all", "");

    assertEquals("403", get(intern, "STAFF", "{'seq':1}"));
    for (String body : List.of("{'seq':1,'batch':9}", "{'multi_last':['>']}")) {
      assertEquals(List.of("open", "204"), answers(intern, "DIRECT.GET.STAFF", body, 2), body);
    }
    assertEquals(List.of("open"), answers(intern, "CONSUMER.MSG.NEXT.STAFF.all", "1", 1));
    assertEquals(19001, api(intern, "STREAM.INFO.STAFF", "{'subjects_filter':'>'}"));
    assertEquals(19001, api(intern, "STREAM.SNAPSHOT.STAFF", "{'deliver_subject':'to'}"));
    String renamed = "'sources':[{'name':'STAFF'," + RENAMING + "}]";
    assertEquals(19001, stream(intern, "COPY", renamed));
    byte[] push = json("{'stream_name':'STAFF','config':{'deliver_subject':'to'}}");
    Headers forged = new Headers().add("Natrium-Read-Limit", "+> |");
    assertEquals(19001, error(intern.request("$JS.API.CONSUMER.CREATE.STAFF", forged, push, WAIT)));

    assertEquals(0, api(admin, "STREAM.MSG.DELETE.STAFF", "{'seq':1}"));
    assertEquals(0, api(intern, "STREAM.SNAPSHOT.STAFF", "{'deliver_subject':'to'}"));
    assertEquals(0, stream(intern, "COPY", renamed));
  }

  @Test
  void shouldFollowSourcesAndTransforms() throws Exception {
    stream(
        admin, "IN", "'subjects':['in.*'],'subject_transform':{'src':'in.*','dest':'staff.$1.x'}");
    stream(admin, "MIRROR", "'mirror':{'name':'IN'}");
    assertEquals(19001, consumer(intern, "MIRROR", "all", ""));
    assertEquals(0, consumer(intern, "MIRROR", "own", ",'filter_subject':'*.phone.x'"));

    assertEquals(0, stream(intern, "A", "'subjects':['a']"));
    assertEquals(0, stream(intern, "B", "'sources':[{'name':'A'}]," + REPUBLISHING));
    assertEquals(19001, update(intern, "A", "'sources':[{'name':'X','external':{'api':'a'}}]"));
    assertEquals(0, update(intern, "A", "'subjects':['a','b']"));
  }

  @Test
  void shouldNotLetAStreamRenameTheDeliveriesOfOthers() throws Exception {
    Subscription own = intern.subscribe("push");
    intern.RTT();
    consumer(admin, "STAFF", "push", ",'deliver_subject':'push'");

    assertEquals("open", new String(own.nextMessage(WAIT).getData(), UTF_8));
    assertEquals(19001, stream(intern, "TRAP", "'subjects':['push']," + REPUBLISHING));
    assertEquals(0, stream(intern, "TRAP", "'subjects':['other']," + REPUBLISHING));
  }

  @Test
  void shouldBoundTheWorkThatRulesOfAClientCause() throws Exception {
    Headers rules = new Headers().add("Natrium-Read-Deny", "+> " + "-a ".repeat(9_000) + "|");
    byte[] many = json("{'multi_last':[" + "'b',".repeat(999) + "'b']}");
    Subscription inbox = admin.subscribe(admin.createInbox());

    admin.publish("$JS.API.DIRECT.GET.STAFF", inbox.getSubject(), rules, many);

    String status = inbox.nextMessage(WAIT).getStatus().getMessage();
    assertEquals("no permission to read so many subjects at once", status);
  }

  @Test
  void shouldHoldForTheKeysOfABucket() throws Exception {
    admin.keyValueManagement().create(KeyValueConfiguration.builder("b").build());
    KeyValue bucket = intern.keyValue("b");
    bucket.put("secret", "written");
    bucket.put("open", "read");

    assertEquals("read", bucket.get("open").getValueAsString());
    assertEquals(List.of("open"), bucket.keys("open"));
    assertThrows(JetStreamApiException.class, () -> bucket.get("secret"));
    assertThrows(JetStreamApiException.class, bucket::keys);
  }

  @Test
  void shouldHoldAfterARestartUnlessTheKeyIsOff() throws Exception {
    stop();
    start("");
    assertEquals("403", get(intern, "STAFF", "{'seq':1}"));

    stop();
    start("check_subscribe_denies: false");
    assertEquals("secret", get(intern, "STAFF", "{'seq':1}"));
    assertEquals(0, consumer(intern, "STAFF", "all", ""));
    assertEquals(List.of("secret"), answers(intern, "CONSUMER.MSG.NEXT.STAFF.all", "1", 1));
  }

  @Test
  void shouldKeepStoredDataOutOfAuditEvents() throws Exception {
    stop();
    start("max_payload: 4096");
    admin.jetStream().publish("staff.x", new Headers().add("Who", "hidden"), new byte[0]);
    admin.jetStream().publish("staff.x", new Headers().add("Who", "hidden"), new byte[0]);
    String ordered = ",'ack_policy':'explicit','metadata':{'natrium.order_by':'header:Who'}";
    consumer(admin, "STAFF", "keys", ",'filter_subject':'staff.x'" + ordered);
    answers(admin, "CONSUMER.MSG.NEXT.STAFF.keys", "2", 1);
    Subscription audit = intern.subscribe("$JS.EVENT.ADVISORY.API");
    intern.RTT();

    assertEquals(0, api(admin, "STREAM.MSG.GET.STAFF", "{'seq':1}"));
    assertEquals(0, api(admin, "STREAM.INFO.STAFF", "{'subjects_filter':'>'}"));
    String info = answers(admin, "CONSUMER.INFO.STAFF.keys", "", 1).get(0);
    assertEquals(0, stream(admin, "LONG", "'description':'" + "<".repeat(3000) + "'"));
    assertEquals(0, api(admin, "STREAM.DELETE.LONG", ""));

    assertTrue(info.contains("hidden"), info);
    String event = "";
    while (!event.contains("STREAM.DELETE.LONG")) {
      event = new String(audit.nextMessage(WAIT).getData(), UTF_8);
      assertTrue(event.length() <= 4096, event);
      for (String secret : List.of("MSG.GET", "salary", "hidden")) {
        assertFalse(event.contains(secret), event);
      }
    }
    assertTrue(event.contains("success"), event);
  }
}
