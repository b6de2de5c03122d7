package io.natrium.system.operations;

import io.natrium.shared.system.PluginControl;
import io.natrium.shared.system.PluginControl.Result;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import io.natrium.spi.session.PublishResult;
import io.natrium.system.monitor.ServerHeader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers {@code $SYS.REQ.SERVER.<id>.PLUGIN.LIST}, {@code LOAD}, {@code UNLOAD} and {@code RELOAD}
 * in the system account. A jar is loaded by its name from a plugins directory, never by a path.
 *
 * <p>Thread: one of its own, which never waits for the host: an operation answers when it is over,
 * and {@code LIST} answers meanwhile.
 */
final class PluginService implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(PluginService.class);
  private static final String JAR = ".jar";
  private static final String ZIP = ".zip";
  private static final long RETRY_MILLIS = 100;

  /** So an answer waits half a minute for the way back to the requester. */
  private static final int MAX_RETRIES = 300;

  /** Before the links are back, another subscriber or a closing link could use up the answer. */
  private static final long RELINK_MILLIS = 500;

  private final PluginControl host;
  private final List<Path> directories;
  private final PluginAnswers answers;
  private final InternalClient client;
  private final ScheduledExecutorService thread;

  /** One verb of the service. */
  private interface Verb {
    CompletableFuture<byte[]> answer(byte[] request) throws BadPluginRequest;
  }

  private PluginService(
      PluginControl host,
      PluginAnswers answers,
      InternalClient client,
      ScheduledExecutorService thread) {
    this.host = host;
    this.directories = host.directories();
    this.answers = answers;
    this.client = client;
    this.thread = thread;
  }

  /**
   * Begins to answer.
   *
   * @param client of the system account; closed with the service
   */
  static PluginService open(
      PluginControl host,
      ServerHeader header,
      InternalClient client,
      ScheduledExecutorService thread) {
    PluginService service = new PluginService(host, new PluginAnswers(header), client, thread);
    String prefix = "$SYS.REQ.SERVER." + header.identity().id() + ".PLUGIN.";
    service.serve(prefix + "LIST", service::list);
    service.serve(prefix + "LOAD", service::load);
    service.serve(prefix + "UNLOAD", service::unload);
    service.serve(prefix + "RELOAD", service::reload);
    return service;
  }

  private void serve(String subject, Verb verb) {
    MessageSink sink = message -> handle(verb, message);
    client.subscribe(subject, null, thread, sink);
  }

  private void handle(Verb verb, Message message) {
    if (message.replyLength() == 0) {
      return;
    }
    String reply = message.reply();
    try {
      verb.answer(message.payload())
          .exceptionally(
              failure -> {
                LOG.error("A request about plugins has failed", failure);
                return answers.error(
                    PluginAnswers.FAILED, "the request has failed; see the log of the server");
              })
          .thenAccept(answer -> send(reply, answer, MAX_RETRIES));
    } catch (BadPluginRequest bad) {
      client.publish(reply, answers.error(PluginAnswers.BAD_REQUEST, bad.getMessage()));
    }
  }

  /** The operation may have closed the link that the request came by. */
  private void send(String reply, byte[] answer, int retries) {
    if (client.publish(reply, answer) == PublishResult.NO_INTEREST && retries > 0) {
      thread.schedule(() -> send(reply, answer, retries - 1), RETRY_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private CompletableFuture<byte[]> list(byte[] ignored) {
    return CompletableFuture.completedFuture(answers.list(new PluginsDocument(host)));
  }

  private CompletableFuture<byte[]> load(byte[] request) throws BadPluginRequest {
    Path jar = find(PluginRequest.read("jar", request).target());
    LOG.info("Plugin jar {} is loaded on request", jar);
    return answer(host.load(jar));
  }

  private Path find(String name) throws BadPluginRequest {
    String file = name.endsWith(JAR) ? name : name + JAR;
    String zip = name.endsWith(ZIP) ? name : name + ZIP;
    return directories.stream()
        .flatMap(directory -> Stream.of(file, zip).map(directory::resolve))
        .filter(Files::isRegularFile)
        .findFirst()
        .orElseThrow(
            () ->
                new BadPluginRequest(
                    directories.isEmpty()
                        ? "this server takes no plugin jars; start it with a plugins directory"
                        : "there is no " + file + " in " + directories));
  }

  private CompletableFuture<byte[]> unload(byte[] request) throws BadPluginRequest {
    PluginRequest asked = PluginRequest.read("id", request);
    LOG.info("Plugin {} is unloaded on request", asked.target());
    return answer(host.unload(asked.target(), asked.grace()));
  }

  private CompletableFuture<byte[]> reload(byte[] request) throws BadPluginRequest {
    PluginRequest asked = PluginRequest.read("id", request);
    LOG.info("Plugin {} is reloaded on request", asked.target());
    long delay = host.cost(asked.target()).hasConnections() ? RELINK_MILLIS : 0;
    return answer(host.reload(asked.target(), asked.grace()))
        .thenApplyAsync(
            answer -> answer, task -> thread.schedule(task, delay, TimeUnit.MILLISECONDS));
  }

  private CompletableFuture<byte[]> answer(CompletableFuture<Result> operation) {
    return operation.thenApply(answers::result);
  }

  /** Stops answering. */
  @Override
  public void close() {
    client.close();
  }
}
