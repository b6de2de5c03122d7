package io.natrium.mqtt.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.AccountHash;
import io.natrium.testkit.Await;
import io.natrium.testkit.MqttPeer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What is left of a client when its connection ends, and what it finds when it comes back. */
@Timeout(60)
@Tag("slow")
class SessionsTest {

  private static final int TAKEN_OVER = 0x8e;

  private static MqttServer server;

  @BeforeAll
  static void start(@TempDir Path store) {
    server = MqttServer.start(store, "", "");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static MqttPeer.Connect connect(int version) {
    return new MqttPeer.Connect(server.port()).version(version);
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 5})
  void shouldKeepMessagesForAClientThatIsAway(int version) throws IOException {
    String root = "away" + version;
    try (MqttPeer publisher = connect(version).open("ap")) {
      MqttPeer client = connect(version).keep(1000).open(root);
      assertFalse(client.hasSession());
      assertEquals(2, client.subscribe(root + "/#", 2));
      client.leave();
      publisher.publish(root + "/a", "1", 1, false);
      publisher.publish(root + "/b", "2", 2, false);
      publisher.publish(root + "/c", "lost", 0, false);
      publisher.publish(root + "/c", "3", 1, false);
      client = connect(version).keep(1000).open(root);
      assertTrue(client.hasSession());
      assertEquals(List.of(root + "/a 1 1", root + "/b 2 2", root + "/c 3 1"), client.receive(3));
      client.leave();
      client = connect(version).keep(1000).open(root);
      assertTrue(client.hasNothing());
      client.leave();
      client = connect(version).open(root);
      assertFalse(client.hasSession());
      client.leave();
      assertFalse(connect(version).keep(1000).open(root).hasSession());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 5})
  void shouldSendAgainInOrderWhatWasNotAcknowledged(int version) throws IOException {
    String topic = "again" + version;
    try (MqttPeer publisher = connect(version).open("agp")) {
      MqttPeer client = connect(version).keep(1000).open(topic);
      client.subscribe(topic, 1);
      for (int i = 0; i < 3; i++) {
        publisher.publish(topic, "" + i, 1, false);
      }
      List<Integer> ids = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        ids.add(client.look().id());
      }
      client.cut();
      publisher.publish(topic, "3", 1, false);
      client = connect(version).keep(1000).open(topic);
      for (int i = 0; i < 3; i++) {
        MqttPeer.Received again = client.receive();
        assertEquals(topic + " " + i + " 1 again", again.text());
        assertEquals(ids.get(i), again.id());
      }
      // It has DUP if it was stored before the server noticed the cut.
      assertEquals("3", client.receive().payload());
      client.close();
    }
  }

  @Test
  void shouldNotSendAgainWhatAClientHasWithQos2() throws IOException {
    try (MqttPeer publisher = connect(4).open("twp")) {
      MqttPeer client = connect(4).keep(1).open("twice");
      client.subscribe("twice", 2);
      publisher.publish("twice", "x", 2, false);
      int id = client.look().id();
      client.send(0x50, new MqttPeer.Body().number(id, 2).done());
      assertEquals(id, client.until(0x60).last());
      client.cut();
      client = connect(4).keep(1).open("twice");
      assertEquals(id, client.until(0x60).last());
      client.send(0x70, new MqttPeer.Body().number(id, 2).done());
      assertTrue(client.hasNothing());
      client.close();
    }
  }

  @Test
  void shouldPublishOnceWhatComesAgainWithQos2() throws IOException {
    try (MqttPeer subscriber = connect(4).open("ons")) {
      subscriber.subscribe("once", 2);
      MqttPeer client = connect(4).keep(1).open("once");
      byte[] publish = new MqttPeer.Body().text("once").number(9, 2).raw((byte) 'x').done();
      client.send(0x34, publish);
      client.until(MqttPeer.PUBREC);
      client.cut();
      client = connect(4).keep(1).open("once");
      client.send(0x3c, publish);
      client.until(MqttPeer.PUBREC);
      client.send(0x62, (byte) 0, (byte) 9);
      client.until(0x70);
      client.send(0x62, (byte) 0, (byte) 9);
      client.until(0x70);
      assertEquals("once x 2", subscriber.receive().text());
      assertTrue(subscriber.hasNothing());
      client.close();
    }
  }

  @Test
  void shouldLetEachVersionTakeUpSessionsOfTheOther() throws IOException {
    MqttPeer client = connect(4).keep(1).open("versions");
    client.subscribe("versions", 1);
    client.leave();
    client = connect(5).keep(1000).open("versions");
    assertTrue(client.hasSession());
    client.publish("versions", "x", 1, false);
    assertEquals("versions x 1", client.receive().text());
    client.leave();
    assertTrue(connect(4).keep(1).open("versions").hasSession());
  }

  @Test
  void shouldEndTheFormerConnectionAndPublishItsWill() throws IOException {
    try (MqttPeer witness = connect(4).open("witness")) {
      witness.subscribe("will", 1);
      MqttPeer former = connect(5).will("will", "taken over").open("same");
      MqttPeer next = connect(5).will("will", "cut").open("same");
      assertEquals(TAKEN_OVER, former.until(MqttPeer.DISCONNECT).at(0));
      assertEquals("will taken over 0", witness.receive().text());
      next.cut();
      assertEquals("will cut 0", witness.receive().text());
      connect(5).will("will", "never").open("same").leave();
      assertTrue(witness.hasNothing());
    }
  }

  @Test
  void shouldGiveWhatAMemberOfAGroupLeavesBehindToAnother() throws IOException {
    try (MqttPeer publisher = connect(4).open("gp")) {
      MqttPeer first = connect(5).open("g1");
      assertEquals(1, first.subscribe("$share/group/jobs/+", 2));
      for (int i = 0; i < 4; i++) {
        publisher.publish("jobs/" + i, "x", 1, false);
      }
      for (int i = 0; i < 4; i++) {
        first.look();
      }
      MqttPeer second = connect(4).open("g2");
      assertEquals(1, second.subscribe("$share/group/jobs/+", 1));
      first.cut();
      assertEquals(
          List.of("jobs/0 x 1", "jobs/1 x 1", "jobs/2 x 1", "jobs/3 x 1"),
          List.copyOf(new TreeSet<>(second.receive(4))));
      assertTrue(second.hasNothing());
      second.close();
    }
  }

  @Test
  void shouldBeginAGroupAgainWhoseMessagesNobodyWaitedFor() throws Exception {
    String filter = "$share/anew/anew/+";
    MqttPeer first = connect(5).open("n1");
    assertEquals(1, first.subscribe(filter, 1));
    first.leave();
    try (InternalClient nats = server.nats().server().client("$G")) {
      String consumer = "$MQTT_msgs.share_" + AccountHash.of(filter); // ends so after a while
      byte[] body = {};
      Message gone =
          nats.request("$JS.API.CONSUMER.DELETE." + consumer, body, Duration.ofSeconds(20))
              .toCompletableFuture()
              .get();
      assertTrue(new String(gone.payload(), UTF_8).contains("\"success\":true"));
    }
    try (MqttPeer second = connect(4).open("n2")) {
      assertEquals(1, second.subscribe(filter, 1));
      second.publish("anew/x", "x", 1, false);
      assertEquals("anew/x x 1", second.receive().text());
    }
  }

  @Test
  void shouldKeepTopicsWithADollarFromGroupsThatBeginWithAWildcard() throws IOException {
    try (MqttPeer client = connect(4).open("dollar")) {
      client.subscribe("$share/own/+/shown", 1);
      for (int qos = 0; qos < 2; qos++) {
        client.publish("$own/shown", "hidden", qos, false);
        client.publish("own/shown", "x", qos, false);
        assertEquals("own/shown x " + qos, client.receive().text());
      }
      assertTrue(client.hasNothing());
    }
  }

  /** One packet must not hold up the other clients of its loop. */
  @Test
  void shouldTakeManySubscriptionsOfOnePacketAtOnce() throws IOException {
    String[] filters = new String[40_000];
    for (int i = 0; i < filters.length; i++) {
      filters[i] = "packet/" + i / 2; // each comes twice
    }
    try (MqttPeer client = connect(4).open("packet")) {
      client.subscribe(filters);
      client.publish("packet/0", "x", 0, false);
      client.publish("packet/19999", "y", 0, false);
      assertEquals(List.of("packet/0 x 0", "packet/19999 y 0"), client.receive(2));
      assertTrue(client.hasNothing());
    }
  }

  @Test
  void shouldTakeAThousandSubscriptionsWithQos1() throws IOException {
    try (MqttPeer publisher = connect(4).open("mp")) {
      MqttPeer client = connect(4).keep(1).open("many.with.dots");
      for (int i = 0; i < 1000; i += 100) {
        String[] filters = new String[100];
        for (int k = 0; k < filters.length; k++) {
          filters[k] = "many/" + (i + k);
        }
        assertEquals(1, client.subscribe(filters));
      }
      client.leave();
      publisher.publish("many/0", "first", 1, false);
      publisher.publish("many/other", "nobody's", 1, false);
      publisher.publish("many/999", "last", 1, false);
      client = connect(4).keep(1).open("many.with.dots");
      assertEquals(List.of("many/0 first 1", "many/999 last 1"), client.receive(2));
      client.close();
    }
  }

  @Test
  void shouldResumeASessionThatNatsServerHasStored() throws IOException {
    try (MqttPeer publisher = connect(4).open("importer")) {
      String consumer =
          "{'durable_name':'old','ack_policy':'explicit','filter_subject':'$MQTT.msgs.old.*'}";
      server.ask(
          "$JS.API.CONSUMER.CREATE.$MQTT_msgs.old",
          "{'stream_name':'$MQTT_msgs','config':" + consumer + "}");
      server.ask(
          "$MQTT.sess." + AccountHash.of("old"),
          "{'origin':'x','id':'old','subs':{'old.*':1},'cons':{'old.*':" + consumer + "}}");
      publisher.publish("old/a", "1", 1, false);
      MqttPeer client = connect(4).keep(1000).open("old");
      assertTrue(client.hasSession());
      assertEquals(List.of("old/a 1 1"), client.receive(1));
      assertEquals(1, client.subscribe("more", 1));
      assertTrue(server.ask("$JS.API.CONSUMER.INFO.$MQTT_msgs.old", "").has("error"));
      client.leave();
    }
  }

  @Test
  void shouldBeginASubscriptionBehindWhatTheStreamKeepsForOthers(@TempDir Path store)
      throws IOException {
    try (MqttServer narrow = MqttServer.start(store, "max_ack_pending: 1", "");
        MqttPeer publisher = narrow.connect(4).open("publisher")) {
      MqttPeer other = narrow.connect(4).keep(1).open("other");
      other.subscribe("b", 1);
      other.leave();
      MqttPeer client = narrow.connect(4).keep(1).open("client");
      client.subscribe("a", 1);
      publisher.publish("a", "1", 1, false);
      client.look();
      publisher.publish("a", "2", 1, false);
      publisher.publish("b", "before", 1, false);
      client.subscribe("b", 1);
      publisher.publish("b", "after", 1, false);
      client.leave();
      client = narrow.connect(4).keep(1).open("client");
      assertEquals(List.of("a 1 1 again", "a 2 1", "b after 1"), client.receive(3));
      client.close();
    }
  }

  @Test
  void shouldKeepTheBacklogOfASubscriptionThatIsDatedAhead(@TempDir Path store) throws Exception {
    try (MqttServer own = MqttServer.start(store, "", "");
        MqttPeer publisher = own.connect(4).open("publisher")) {
      MqttPeer client = own.connect(4).keep(1).open("client");
      client.subscribe("a", 1);
      long connected = own.state("$MQTT_sess").number("last_seq");
      client.leave();
      Await.until(
          "the session is stored", () -> own.state("$MQTT_sess").number("last_seq") > connected);
      var stored =
          own.ask("$JS.API.STREAM.MSG.GET.$MQTT_sess", "{'last_by_subj':'$MQTT.sess.>'}")
              .object("message");
      String session = new String(Base64.getDecoder().decode(stored.text("data")), UTF_8);
      assertTrue(session.contains("\"since\":"));
      assertFalse(
          own.ask(stored.text("subject"), session.replace("\"since\":", "\"since\":9"))
              .has("error"));
      publisher.publish("a", "1", 1, false);
      try (MqttPeer back = own.connect(4).keep(1).open("client")) {
        assertEquals("1", back.receive().payload());
      }
    }
  }
}
