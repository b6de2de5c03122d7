package io.natrium.jetstream.api;

import static io.natrium.jetstream.StoreServer.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.jetstream.StoreServer;
import io.natrium.spi.session.Message;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A message is mapped where a client publishes it, and not again by what JetStream does. */
class MappingsTest {

  @TempDir private Path directory;
  private StoreServer server;

  private void start(String mappings) {
    server = new StoreServer(directory).start("domain: hub }\nmappings { " + mappings);
    server.api(
        "STREAM.CREATE.KV_b",
        "{'name':'KV_b','subjects':['$KV.b.>'],'republish':{'src':'$KV.b.>','dest':'again.>'}}");
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private Set<String> keys() {
    return server
        .api("STREAM.INFO.KV_b", "{'subjects_filter':'>'}")
        .object("state")
        .object("subjects")
        .members()
        .keySet();
  }

  @Test
  void mappingToTheOwnDomainStoresOnce() {
    start("'$KV.b.>': '$JS.hub.API.$KV.b.>'");
    assertEquals(1, server.ask("$KV.b.key", "v").number("seq"));
    assertEquals(Set.of("$KV.b.key"), keys());
  }

  @Test
  void putThatNamesTheDomainKeepsItsKey() {
    start("'$KV.b.>': '$KV.b.north.>'");
    server.ask("$KV.b.one", "v");
    server.ask("$JS.hub.API.$KV.b.two", "v");
    assertEquals(Set.of("$KV.b.north.one", "$KV.b.two"), keys());
  }

  @Test
  void copiesDeliveriesAndPubAcksAreNotMapped() throws Exception {
    start("'again.>': '$KV.b.>', 'to.>': 'nowhere.>'");
    Set<String> reached = new ConcurrentSkipListSet<>();
    List<String> subjects = List.of("again.key", "to.consumer", "to.publisher");
    subjects.forEach(
        subject -> server.client().subscribe(subject, null, any -> reached.add(subject)));
    server.api(
        "CONSUMER.CREATE.KV_b.C",
        "{'stream_name':'KV_b','config':{'name':'C','deliver_subject':'to.consumer'}}");
    server.client().publish(Message.of("$KV.b.key", "to.publisher", null, new byte[1]));
    await(() -> reached.containsAll(subjects));
    assertEquals(1, server.state("KV_b").number("last_seq"));
  }
}
