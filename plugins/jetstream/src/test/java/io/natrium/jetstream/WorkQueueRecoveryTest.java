package io.natrium.jetstream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.natrium.jetstream.advisory.Advisories;
import io.natrium.spi.session.Message;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After a restart a work queue has every job that nobody has acknowledged. */
class WorkQueueRecoveryTest {

  private StoreServer server;

  @BeforeEach
  void passOverAnInvoice(@TempDir Path directory) {
    server = new StoreServer(directory).start("");
    server.api("STREAM.CREATE.S", "{'name':'S','subjects':['jobs.*'],'retention':'workqueue'}");
    server.ask("jobs.invoice", "1");
    server.ask("jobs.mail", "2");
    filter("jobs.mail");
    acknowledgeNext();
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private void filter(String subject) {
    String config =
        "{'stream_name':'S','config':{'durable_name':'C','ack_policy':'explicit','filter_subject':'%s'}}";
    assertFalse(server.api("CONSUMER.CREATE.S.C", config.formatted(subject)).has("error"));
  }

  private void acknowledgeNext() {
    CompletableFuture<String> reply = new CompletableFuture<>();
    String inbox = "inbox." + Advisories.id();
    server.client().subscribe(inbox, null, job -> reply.complete(job.reply()));
    server.client().publish(Message.of("$JS.API.CONSUMER.MSG.NEXT.S.C", inbox, null, new byte[0]));
    server.ask(reply.orTimeout(30, TimeUnit.SECONDS).join(), "+ACK");
  }

  @ParameterizedTest
  @ValueSource(strings = {"jobs.*", "jobs.invoice", ""})
  void shouldKeepJobsThatAConsumerHasPassedWithAnotherFilter(String changed) {
    filter(changed);

    server.start("").start("");

    assertEquals("1", server.payload("S", 1));
    assertEquals(1, server.state("S").number("messages"));
  }

  @Test
  void shouldKeepJobsThatAResetHasSkipped() {
    server.ask("jobs.mail", "3");
    server.ask("jobs.mail", "4");
    assertFalse(server.api("CONSUMER.RESET.S.C", "{'seq':4}").has("error"));
    acknowledgeNext();

    server.start("");

    assertEquals("3", server.payload("S", 3));
    assertEquals(2, server.state("S").number("messages"));
  }
}
