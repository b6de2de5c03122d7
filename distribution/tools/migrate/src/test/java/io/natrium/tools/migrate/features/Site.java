package io.natrium.tools.migrate.features;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.natrium.junit.ClusterUnderTest;
import io.natrium.junit.ServerUnderTest;
import io.natrium.quotas.QuotasPlugin;
import io.natrium.s3.S3Plugin;
import io.natrium.schemas.SchemasPlugin;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.tools.migrate.api.Json;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A server or a cluster with quotas, schemas and an archive, and a client to which no quota
 * applies.
 */
final class Site implements AutoCloseable {
  static final List<String> SERVERS = List.of("test-0", "test-1", "test-2");
  static final Duration PATIENCE = Duration.ofSeconds(30);

  /** The errors of a cluster that has yet to hear from its servers, or to elect a leader. */
  private static final List<Long> NOT_READY = List.of(10005L, 10008L);

  private static final String CONFIG =
      """
      server_tags: [disk]
      jetstream { store_dir: '%s', sync_interval: '2m', waits_for_in_config: true, %s }
      plugins {
        store-s3 { archives { cold {
          directory: '%s', accounts: '*', chunk_size: 16KB, upload_delay: '100ms' } } }
        quotas { slow_for: '0s', limits: [
          { account: '$G', bytes_per_second: 1MB, stored_messages: 20, streams: QUOTA } ] }
      }
      """;

  private final Runnable stop;
  private final ServerUnderTest server;
  private final InternalClient client;
  private final boolean isCluster;
  private final AtomicInteger pulls = new AtomicInteger();

  private Site(ServerUnderTest server, Runnable stop, boolean isCluster) {
    this.server = server;
    this.stop = stop;
    this.isCluster = isCluster;
    client = server.server().client("$G");
  }

  static Site single(Path store, Path archive, String keys) {
    ServerUnderTest server = ServerUnderTest.with(config(store, archive, keys));
    return new Site(plugged(server).start(), server::close, false);
  }

  static Site of(boolean isCluster, Path folder, String keys) {
    return isCluster
        ? cluster(folder, keys)
        : single(folder.resolve("store"), folder.resolve("archive"), keys);
  }

  private static Site cluster(Path folder, String keys) {
    ClusterUnderTest cluster =
        ClusterUnderTest.of(
            SERVERS.size(),
            at -> config(folder.resolve("store" + at), folder.resolve("archive"), keys));
    for (int at = 0; at < SERVERS.size(); at++) {
      plugged(cluster.server(at));
    }
    return new Site(cluster.start().server(0), cluster::close, true);
  }

  private static String config(Path store, Path archive, String keys) {
    archive.toFile().mkdirs();
    return CONFIG.formatted(store, keys, archive);
  }

  private static ServerUnderTest plugged(ServerUnderTest server) {
    return server
        .withJetStream()
        .plugin("quotas", QuotasPlugin::new)
        .plugin("schemas", SchemasPlugin::new)
        .plugin("store-s3", S3Plugin::new);
  }

  boolean isCluster() {
    return isCluster;
  }

  String url() {
    return server.url();
  }

  /** A client to which the quotas apply. */
  Connection connect() throws IOException, InterruptedException {
    return Nats.connect(Options.builder().server(url()).connectionTimeout(PATIENCE).build());
  }

  InternalClient client() {
    return client;
  }

  static Message message(String subject, String payload, String... headers) {
    String block = "NATS/1.0\r\n" + String.join("\r\n", headers) + "\r\n\r\n";
    return Message.of(
        subject, null, headers.length == 0 ? null : block.getBytes(UTF_8), payload.getBytes(UTF_8));
  }

  static String text(byte[] bytes) {
    return bytes == null ? "" : new String(bytes, UTF_8);
  }

  Message send(Message request) {
    try {
      return client.request(request, PATIENCE).toCompletableFuture().join();
    } catch (CompletionException e) {
      throw new AssertionError("no answer from " + request.subject(), e);
    }
  }

  /** A request whose answer may have another subject than the inbox. */
  Message pull(String consumer, String request) {
    CompletableFuture<Message> delivery = new CompletableFuture<>();
    String inbox = "_INBOX.pull" + pulls.incrementAndGet();
    var subscription = client.subscribe(inbox, null, message -> delivery.complete(message.copy()));
    String subject = "$JS.API.CONSUMER.MSG.NEXT." + consumer;
    client.publish(Message.of(subject, inbox, null, request.getBytes(UTF_8)));
    try {
      return delivery.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
    } catch (CompletionException e) {
      throw new AssertionError("no answer from " + subject, e);
    } finally {
      client.unsubscribe(subscription);
    }
  }

  /** The answer of the API, which may be an error. The body has single quotes for double ones. */
  JsonObject ask(String subject, String body) {
    Message request = message("$JS.API." + subject, body.replace('\'', '"'));
    long end = System.nanoTime() + PATIENCE.toNanos();
    JsonObject answer;
    do {
      answer = JsonObject.read(text(send(request).payload()));
    } while (NOT_READY.contains(answer.object("error").number("err_code"))
        && System.nanoTime() < end);
    return answer;
  }

  JsonObject ask(String subject, Map<String, ?> body) {
    return ask(subject, Json.text(body));
  }

  JsonObject api(String subject, String body) {
    JsonObject answer = ask(subject, body);
    assertFalse(answer.has("error"), () -> subject + ": " + answer);
    return answer;
  }

  JsonObject info(String stream) {
    return api("STREAM.INFO." + stream, "");
  }

  /** Without the ledger of a migration. */
  List<String> streams() {
    return api("STREAM.NAMES", "").texts("streams").stream()
        .filter(name -> !name.equals("NATRIUM_MIGRATION"))
        .toList();
  }

  List<JsonObject> consumers(String stream) {
    return api("CONSUMER.LIST." + stream, "").objects("consumers");
  }

  @Override
  public void close() {
    client.close();
    stop.run();
  }
}
