package io.natrium.tools.migrate.features;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.log.tool.StoreCommand;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.Message;
import io.natrium.testkit.Await;
import io.natrium.tools.migrate.MigrateCommand;
import io.natrium.tools.migrate.api.Json;
import io.nats.client.Connection;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The ways of copying streams, as an operator takes them. */
final class Ways {
  private Ways() {}

  static void migrate(String words) {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    assertEquals(0, run(words, output), () -> words + '\n' + output.toString(UTF_8));
  }

  private static int run(String words, ByteArrayOutputStream output) {
    PrintStream out = new PrintStream(output, true, UTF_8);
    return new MigrateCommand().run(List.of(words.split(" ")), out, out);
  }

  /** Runs {@code follow} until the standby is current. */
  static void follow(String flags) throws InterruptedException {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    Thread thread = new Thread(() -> run("follow" + flags, output));
    thread.start();
    try {
      Await.until("a pass", () -> output.toString(UTF_8).contains("the standby is current"));
    } catch (AssertionError e) {
      throw new AssertionError(output.toString(UTF_8), e);
    } finally {
      thread.interrupt();
      thread.join();
    }
  }

  static void backUpStore(Path store, Path target) {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(output, true, UTF_8);
    List<String> words = List.of("backup", store.toString(), target.toString());
    assertEquals(0, new StoreCommand().run(words, out, out), () -> output.toString(UTF_8));
  }

  /** Backs a stream up, deletes it, and restores it as a client to which the quotas apply. */
  static void backUpAndRestore(Site site, Connection tenant, String stream) {
    Queue<Message> received = new ConcurrentLinkedQueue<>();
    String inbox = "backup." + stream;
    site.client().subscribe(inbox, null, message -> received.add(message.copy()));
    JsonObject backup =
        site.api("STREAM.SNAPSHOT." + stream, "{'deliver_subject':'" + inbox + "'}");
    List<byte[]> chunks = new ArrayList<>();
    for (boolean more = true; more; ) {
      Await.until("a chunk of " + stream, () -> !received.isEmpty());
      Message chunk = received.remove();
      chunks.add(chunk.payload());
      more = chunk.payloadLength() > 0;
      if (chunk.reply() != null) {
        site.client().publish(chunk.reply(), new byte[0]);
      }
    }
    site.api("STREAM.DELETE." + stream, "");
    String subject =
        site.api("STREAM.RESTORE." + stream, Json.text(Json.with(backup, "type", null).members()))
            .text("deliver_subject");
    for (byte[] chunk : chunks) {
      String answer = request(tenant, subject, chunk);
      assertFalse(answer.contains("error") || answer.contains("ERR"), stream + ": " + answer);
    }
  }

  static String request(Connection client, String subject, byte[] payload) {
    try {
      var answer = client.request(subject, payload, Site.PATIENCE);
      assertNotNull(answer, subject);
      return Site.text(answer.getData());
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  /** Scales a stream up, makes a new replica its leader, and scales it down again. */
  static void moveToNewReplica(Site site, String stream) {
    JsonObject info = site.info(stream);
    JsonObject config = info.object("config");
    List<String> former = servers(info);
    JsonObject larger = Json.with(config, "num_replicas", former.size() + 1L);
    JsonObject answer = site.ask("STREAM.UPDATE." + stream, larger.members());
    if (config.text("persist_mode").equals("async")) {
      assertTrue(answer.has("error"), "an asynchronous stream has one replica");
      return;
    }
    assertFalse(answer.has("error"), () -> stream + ": " + answer);
    List<String> added = awaitReplicas(site, stream, former.size() + 1);
    added.removeAll(former);
    Await.until(
        "the new replica leads " + stream,
        () -> {
          if (servers(site.ask("STREAM.INFO." + stream, "")).get(0).equals(added.get(0))) {
            return true;
          }
          site.ask(
              "STREAM.LEADER.STEPDOWN." + stream,
              Map.of("placement", Map.of("preferred", added.get(0))));
          return false;
        });
    site.api("STREAM.UPDATE." + stream, Json.text(config.members()));
    assertTrue(awaitReplicas(site, stream, former.size()).containsAll(added), stream);
  }

  private static List<String> awaitReplicas(Site site, String stream, int count) {
    List<String> servers = new ArrayList<>();
    Await.until(
        stream + " has " + count + " current replicas",
        () -> {
          JsonObject info = site.ask("STREAM.INFO." + stream, "");
          servers.clear();
          servers.addAll(servers(info));
          return servers.size() == count
              && !servers.contains("")
              && info.object("cluster").objects("replicas").stream()
                  .allMatch(replica -> replica.flag("current"));
        });
    return servers;
  }

  /** The leader comes first. */
  private static List<String> servers(JsonObject info) {
    List<String> servers = new ArrayList<>(List.of(info.object("cluster").text("leader")));
    info.object("cluster").objects("replicas").forEach(each -> servers.add(each.text("name")));
    return servers;
  }
}
