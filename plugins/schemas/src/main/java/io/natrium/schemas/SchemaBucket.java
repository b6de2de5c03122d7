package io.natrium.schemas;

import io.natrium.shared.jetstream.ApiClient;
import io.natrium.shared.jetstream.ApiError;
import io.natrium.shared.jetstream.ApiPrefix;
import io.natrium.shared.jetstream.Stored;
import io.natrium.spi.intercept.SchemaValidator;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.Sessions;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Reads an account's bucket of schemas from its leader, and sees the puts to it. Thread: any. */
final class SchemaBucket {

  private static final String PREFIX = "$KV." + SchemaValidator.BUCKET + '.';
  private static final String GET = "STREAM.MSG.GET.KV_" + SchemaValidator.BUCKET;
  private static final String DIRECT_GET =
      ApiPrefix.LOCAL.subject("DIRECT.GET.KV_" + SchemaValidator.BUCKET + '.');
  private static final long TIMEOUT_SECONDS = 2;

  private final Sessions sessions;
  private final String account;
  private final ScheduledExecutorService timer;
  private final Executor worker;
  private final BiConsumer<String, ByteBuffer> onPut;
  private @Nullable ApiClient api;

  /**
   * Connects at the first read.
   *
   * @param onPut gets a key and its borrowed value before that is stored, if it ever is
   */
  SchemaBucket(
      Sessions sessions,
      String account,
      ScheduledExecutorService timer,
      Executor worker,
      BiConsumer<String, ByteBuffer> onPut) {
    this.sessions = sessions;
    this.account = account;
    this.timer = timer;
    this.worker = worker;
    this.onPut = onPut;
  }

  /** The value of a key; empty if it has none, or there is no bucket. */
  CompletableFuture<ByteBuffer> read(String key) {
    ApiClient client = connect();
    byte[] request =
        new JsonOut().beginObject().name("last_by_subj").value(PREFIX + key).endObject().bytes();
    Future<?> timeout = timer.schedule(() -> disconnect(client), TIMEOUT_SECONDS, TimeUnit.SECONDS);
    return client
        .request(GET, request)
        .whenComplete(
            (response, failure) -> {
              if (failure == null) { // otherwise the client may be of an account that has gone
                timeout.cancel(false);
              }
            })
        .thenApplyAsync(SchemaBucket::value, worker);
  }

  /** Likewise by a direct get, which does not queue behind a put that awaits its validation. */
  CompletableFuture<ByteBuffer> readDirectly(String key) {
    InternalClient client = sessions.internal(account, "schemas");
    return client
        .request(DIRECT_GET + PREFIX + key, new byte[0], Duration.ofSeconds(1))
        .toCompletableFuture()
        .whenCompleteAsync((reply, failure) -> client.close(), worker)
        .thenApply(SchemaBucket::value);
  }

  private static ByteBuffer value(Message reply) {
    String headers = HeaderBlock.of(reply);
    if (!headers.startsWith("NATS/1.0 404") && HeaderBlock.value(headers, "Nats-Stream") == null) {
      throw new IllegalStateException("the reply is no stored message");
    }
    return ByteBuffer.wrap(reply.payload());
  }

  private static ByteBuffer value(byte[] body) {
    JsonObject response = JsonObject.read(new String(body, StandardCharsets.UTF_8));
    Optional<ApiError> error = ApiError.in(response);
    if (error.isEmpty()) {
      return ByteBuffer.wrap(Stored.in(response).message().payload());
    }
    int code = error.get().errCode();
    if (code == ApiError.NO_MESSAGE || code == ApiError.STREAM_NOT_FOUND) {
      return ByteBuffer.allocate(0);
    }
    throw new IllegalStateException(error.get().description());
  }

  private synchronized ApiClient connect() {
    if (api == null) {
      InternalClient client = sessions.internal(account, "schemas");
      client.subscribe(PREFIX + '>', null, this::onPublish);
      api = new ApiClient(client);
    }
    return api;
  }

  private void onPublish(Message put) {
    String subject = put.subject();
    if (subject.startsWith(PREFIX)) {
      onPut.accept(
          subject.substring(PREFIX.length()),
          ByteBuffer.wrap(put.buffer(), put.payloadOffset(), put.payloadLength()));
    }
  }

  /** Fails the open reads. The next read connects again. */
  void disconnect() {
    ApiClient open;
    synchronized (this) {
      open = api;
    }
    if (open != null) {
      disconnect(open);
    }
  }

  private void disconnect(ApiClient client) {
    synchronized (this) {
      api = client.equals(api) ? null : api;
    }
    client.close();
  }
}
