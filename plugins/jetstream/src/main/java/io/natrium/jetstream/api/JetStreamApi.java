package io.natrium.jetstream.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.api.Endpoint.Lane;
import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.Versions;
import io.natrium.jetstream.consumer.ConsumerDirectory.Address;
import io.natrium.jetstream.options.JetStreamOptions;
import io.natrium.spi.Registration;
import io.natrium.spi.account.Accounts;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.link.Advertisement;
import io.natrium.spi.monitor.Monitoring;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerIdentity;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import io.natrium.spi.session.Sessions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the requests of all accounts. They come on the threads of publishers, wait in a queue,
 * and are answered on an executor. Thread: any.
 */
public final class JetStreamApi {

  private static final Logger LOG = LoggerFactory.getLogger(JetStreamApi.class);
  private static final String TYPE = "io.nats.jetstream.api.v1.";
  private static final String WHO_ASKS = "Nats-Request-Info";

  private final ServerIdentity server;
  private final Sessions sessions;
  private final ExecutorService executor;
  private final ExecutorService backups;
  private final Supplier<JetStreamOptions> options;
  private final ApiAccounts accounts;
  private final Map<Address, String> troubled;
  private final ApiQueue queue;
  private final Endpoints endpoints;

  /**
   * Makes the API.
   *
   * @param executor runs what takes no longer than writing an answer; ends with the API
   * @param backups runs backups and restores of streams, which block
   * @param options in force; the domain stays the same
   * @param served gives an account's streams and consumers, empty if it may not use JetStream
   * @param troubled what is wrong with consumers at each moment
   */
  public JetStreamApi(
      ServerIdentity server,
      Sessions sessions,
      ExecutorService executor,
      ExecutorService backups,
      Supplier<JetStreamOptions> options,
      Function<String, Optional<JetStreamAccount>> served,
      Map<Address, String> troubled) {
    this.server = server;
    this.troubled = troubled;
    this.sessions = sessions;
    this.executor = executor;
    this.backups = backups;
    this.options = options;
    this.accounts = new ApiAccounts(served);
    this.queue = new ApiQueue(executor);
    List<Endpoint> all = new ArrayList<>(AccountEndpoints.all());
    StreamInfoJson streams = new StreamInfoJson(server, options.get().domain());
    StreamEndpoints ofStreams = new StreamEndpoints(streams, accounts);
    all.addAll(ofStreams.all());
    all.addAll(new BackupEndpoints(streams, ofStreams::rules, backups).all());
    all.addAll(MessageEndpoints.all());
    all.addAll(new ConsumerEndpoints(new ConsumerInfoJson(server)).all());
    this.endpoints = new Endpoints(all);
  }

  /**
   * Takes the requests of all accounts and those to come, describes JetStream in monitoring, and
   * tells clients that the server has it. Thread: the plugin's control thread.
   *
   * @return ends all that
   */
  public Registration serve(PluginContext context, StoreDisk disk) {
    List<Registration> registrations = new ArrayList<>(offer(context.accounts()));
    JetStreamDocument document = new JetStreamDocument(server, options, accounts, queue, disk);
    disk.announce(options.get().limits());
    Monitoring monitoring = context.monitoring();
    registrations.add(monitoring.register(document));
    registrations.add(monitoring.describe("jetstream", document::describe));
    registrations.add(monitoring.describe("statsz.jetstream", document::describe));
    registrations.addAll(queue.describeIn(monitoring));
    registrations.add(
        monitoring.describeAccounts(
            "jetstream_enabled",
            (account, out) -> out.value(accounts.served(account).isPresent())));
    registrations.add(monitoring.health("jetstream", new JetStreamHealth(accounts, troubled)));
    registrations.add(monitoring.health("disk", disk));
    registrations.add(context.links().advertise(Advertisement.jetStream(options.get().domain())));
    return () -> registrations.forEach(Registration::close);
  }

  private List<Registration> offer(Accounts inServer) {
    accounts.systemIs(inServer.system());
    accounts.labelBy(inServer);
    ApiSubjects subjects = new ApiSubjects(inServer);
    subjects.offer(this::sink);
    String domain = options.get().domain();
    if (!domain.isEmpty()) {
      subjects.offer(domain, this::sinkOfDomain, name -> accounts.get(name).client());
    }
    return subjects.offers();
  }

  /** Frees what it has in the accounts. It answers nothing any more. */
  public void close() {
    accounts.all().forEach(ApiAccount::close);
    backups.shutdownNow();
    executor.shutdown();
  }

  /** What takes the requests of an account that has just been added. */
  MessageSink sink(String name, int prefix) {
    accounts.add(
        new ApiAccount(
            name,
            options.get().domain(),
            () -> sessions.internal(name, "JetStream API"),
            executor));
    return sinkOfDomain(name, prefix);
  }

  private MessageSink sinkOfDomain(String name, int prefix) {
    return message -> take(accounts.get(name), ApiRequest.of(message, prefix));
  }

  private void take(ApiAccount account, ApiRequest request) {
    Optional<Endpoints.Match> match = endpoints.find(request.subject());
    if (match.isEmpty()) {
      return; // an import of another service may have put the same message on its way
    }
    Endpoints.Match found = match.get();
    Lane lane = found.endpoint().lane();
    JetStreamOptions now = options.get();
    int limit = lane == Lane.INFO ? now.infoQueueLimit() : now.requestQueueLimit();
    int dropped = queue.add(lane, limit, () -> answer(account, request, found));
    if (dropped > 0) {
      LOG.warn("JetStream API queue limit reached, dropping {} requests", dropped);
      executor.execute(() -> tellDropped(dropped));
    }
  }

  private void tellDropped(int dropped) {
    accounts
        .system()
        .ifPresent(
            system ->
                system
                    .advisories()
                    .tell(
                        "API.LIMIT_REACHED",
                        "api_limit_reached",
                        out -> {
                          out.name("server").value(server.name());
                          out.name("dropped").value(dropped);
                        }));
  }

  private CompletionStage<?> answer(ApiAccount account, ApiRequest request, Endpoints.Match found) {
    String type = TYPE + found.endpoint().type() + "_response";
    AnswerExtras extras = new AnswerExtras();
    return begin(account, request, found, extras)
        .handleAsync(
            (fields, failure) -> {
              byte[] response = response(type, fields, failure);
              send(account, request, extras.headers(), response, failure != null);
              if (failure == null) {
                extras.sent();
              }
              return null;
            },
            executor)
        .exceptionally(
            failure -> {
              LOG.warn("JetStream API cannot answer {}", request.subject(), failure);
              return null;
            });
  }

  private CompletionStage<Consumer<JsonOut>> begin(
      ApiAccount account, ApiRequest request, Endpoints.Match found, AnswerExtras extras) {
    try {
      ErrorCode.REQUIRED_API_LEVEL.when(!Versions.suffice(request.headers()));
      JetStreamAccount served =
          accounts.served(account.name()).orElseThrow(ErrorCode.NOT_ENABLED_FOR_ACCOUNT::exception);
      return found
          .endpoint()
          .handler()
          .answer(new ApiCall(request, found.names(), account, served, options.get(), extras));
    } catch (RuntimeException failure) {
      return CompletableFuture.failedStage(failure);
    }
  }

  private static byte[] response(String type, Consumer<JsonOut> fields, Throwable failure) {
    JsonOut out = new JsonOut().beginObject().name("type").value(type);
    if (failure == null) {
      fields.accept(out);
    } else {
      write(error(failure), out.name("error"));
    }
    return out.endObject().bytes();
  }

  /** Writes why something was rejected. */
  static void write(ApiError error, JsonOut out) {
    out.beginObject().name("code").value(error.code());
    out.name("err_code").value(error.errCode());
    out.name("description").value(error.description()).endObject();
  }

  private static ApiError error(Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    if (cause instanceof ApiException rejection) {
      return rejection.error();
    }
    LOG.warn("JetStream API request failed", cause);
    return ErrorCode.STREAM_FAILED.with(String.valueOf(cause.getMessage()));
  }

  private void send(
      ApiAccount account,
      ApiRequest request,
      Map<String, String> headers,
      byte[] response,
      boolean error) {
    account.answered(error);
    if (request.reply() != null) {
      byte[] block = null;
      for (Map.Entry<String, String> header : headers.entrySet()) {
        String before = block == null ? "" : new String(block, ISO_8859_1);
        block = HeaderBlock.with(before, header.getKey(), header.getValue());
      }
      account.client().publish(Message.of(request.reply(), null, block, response));
    }
    account
        .advisories()
        .tell(
            "API",
            "api_audit",
            out -> {
              out.name("server").value(server.name());
              String client = request.header(WHO_ASKS);
              out.name("client").raw(client == null ? "null" : client);
              out.name("subject").value(ApiSubjects.PREFIX + request.subject());
              out.optional("request", request.body());
              out.name("response").value(new String(response, UTF_8));
            });
  }
}
