package io.natrium.leafnode.server;

import static io.natrium.leafnode.server.Servers.LISTEN;
import static io.natrium.leafnode.server.Servers.remote;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.Frame;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Streams and consumers of the same names on both sides of leaf node connections. */
@Timeout(120)
@Tag("slow")
class AcknowledgementsTest {

  private static final String PULL = "CONSUMER.MSG.NEXT.JOBS.work";

  @RegisterExtension final Servers servers = new Servers();
  @TempDir Path folder;
  private int inboxes;

  private EmbeddedServer start(String store, String domain, String more, String leafnodes)
      throws IOException {
    return servers.start(
        "jetstream { domain: %s, store_dir: '%s' }\n%s"
            .formatted(domain, folder.resolve(store), more),
        leafnodes);
  }

  private void send(RawClient client, String subject, String body) throws IOException {
    String inbox = "_INBOX." + ++inboxes;
    client.subscribe(inbox, inbox);
    client.sendLines("PUB " + subject + ' ' + inbox + ' ' + body.length(), body.replace('\'', '"'));
  }

  /** Fails at a second answer to an earlier request. */
  private Frame ask(RawClient client, String subject, String body) throws IOException {
    send(client, subject, body);
    Frame answer = client.message();
    assertEquals("_INBOX." + inboxes, answer.sid(), answer.text());
    assertFalse(answer.text().startsWith("NATS/1.0 503"), answer.text());
    return answer;
  }

  private long jobs(RawClient client) throws IOException {
    return JsonObject.read(ask(client, "$JS.API.STREAM.INFO.JOBS", "").text())
        .object("state")
        .number("messages");
  }

  private RawClient withJob(EmbeddedServer server, String subject) throws IOException {
    RawClient client = servers.client(server);
    ask(
        client,
        "$JS.API.STREAM.CREATE.JOBS",
        "{'name':'JOBS','retention':'workqueue','subjects':['" + subject + "']}");
    ask(
        client,
        "$JS.API.CONSUMER.CREATE.JOBS.work",
        "{'stream_name':'JOBS','config':{'durable_name':'work','ack_policy':'explicit'}}");
    ask(client, subject, "job");
    return client;
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "feature_flags { js_ack_fc_v2: true }"})
  void shouldSettleOnlyAtTheSiteThatDelivered(String flags) throws IOException {
    EmbeddedServer hub = start("hub", "hub", flags, LISTEN);
    RawClient center = withJob(hub, "hub");
    RawClient one = withJob(start("one", "site", flags, remote(hub, "")), "one");
    RawClient two = withJob(start("two", "site", flags, remote(hub, "")), "two");
    servers.settle(one, two);
    servers.settle(one, center);
    String ofHub = ask(one, "$JS.hub.API." + PULL, "1").reply();
    String ofOne = ask(one, "$JS.API." + PULL, "1").reply();
    ask(two, "$JS.API." + PULL, "1");

    ask(one, ofOne, "+ACK");
    assertEquals(List.of(), servers.settle(one, two));
    assertEquals(List.of(1L, 0L, 1L), List.of(jobs(center), jobs(one), jobs(two)));
    assertEquals(List.of(), servers.settle(two, one));

    ask(one, ofHub, "+ACK");
    servers.settle(one, two);
    assertEquals(List.of(0L, 0L, 1L), List.of(jobs(center), jobs(one), jobs(two)));
  }

  @Test
  void shouldKeepAcknowledgementsApartFromThoseOfNatsServer() throws IOException {
    EmbeddedServer hub = start("hub", "hub", "", LISTEN);
    RawClient worker = withJob(hub, "hub");
    RawClient leaf = servers.rawLeaf(hub, "'jetstream':true,'domain':'site'");
    leaf.send("LS+ $JS.ACK.JOBS.work.*.*.*.*.*\r\n");
    leaf.flush();
    String own = ask(worker, "$JS.API." + PULL, "1").reply();
    // As the consumer of a mirror there has it: with the same time.
    String foreign = own.replaceAll("\\.0+(?=\\d)", ".");

    leaf.send("LMSG " + foreign + " 0\r\n\r\n");
    leaf.flush();
    worker.publish(foreign, "");
    assertEquals(1, jobs(worker));
    ask(worker, own, "+ACK");
    assertEquals(0, jobs(worker));
    ask(worker, "$JS.API.STREAM.DELETE.JOBS", "");
    worker.publish(own.replace(".work.0", ".work.00"), "");
    worker.flush();
    assertEquals(
        List.of(foreign),
        leaf.flush().stream()
            .filter(frame -> frame.line().startsWith("LMSG "))
            .map(Frame::subject)
            .toList());
  }

  @Test
  void shouldLeaveTheAnswerToTheSiteThatHasTheBucketOrConsumer() throws IOException {
    EmbeddedServer hub = servers.start("", LISTEN);
    RawClient center = servers.client(hub);
    RawClient one = withJob(start("one", "site", "", remote(hub, "")), "one");
    RawClient two = withJob(start("two", "site", "", remote(hub, "")), "two");
    ask(one, "$JS.API.STREAM.CREATE.B", "{'name':'B','subjects':['$KV.B.>'],'allow_direct':true}");
    ask(two, "$JS.API.CONSUMER.DELETE.JOBS.work", "");
    servers.settle(center, one);
    servers.settle(center, two);

    assertTrue(ask(center, "$JS.site.API.$KV.B.key", "value").text().contains("\"seq\":1"));
    assertTrue(ask(center, "$JS.site.API.DIRECT.GET.B.$KV.B.key", "").text().endsWith("value"));
    ask(center, ask(center, "$JS.site.API." + PULL, "1").reply(), "+ACK");
    servers.settle(center, two);
    jobs(two);
    assertEquals(List.of(), servers.settle(two, center));

    send(two, "$JS.site.API.$KV.B.key", "value");
    assertTrue(two.message().text().startsWith("NATS/1.0 503"), "a local client is told");
  }

  @Test
  void shouldHoldAReplyAtTheLeafNodeUntilTheHubHasAcknowledged() throws IOException {
    EmbeddedServer hub = start("hub", "hub", "", LISTEN);
    RawClient center = withJob(hub, "jobs");
    EmbeddedServer site = servers.start("", remote(hub, ""));
    RawClient client = servers.client(site);
    servers.settle(client, center);
    InternalClient service = servers.keep(site.server().client());
    service.subscribe("jobs", null, job -> service.publish(job.reply(), new byte[] {'+'}));

    for (int i = 2; i < 20; i++) {
      assertEquals(i, JsonObject.read(ask(client, "jobs", "job").text()).number("seq"));
      assertEquals("+", client.message().text());
    }
  }
}
