package io.natrium.chronicle;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.jetstream.ApiClient;
import io.natrium.shared.jetstream.ApiError;
import io.natrium.shared.jetstream.Leadership;
import io.natrium.shared.jetstream.Stored;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads a stream with the API's gets. Only its leader answers those, and unlike a consumer they
 * neither take nor hold a message, whatever the retention. Blocks; belongs to one thread.
 */
@NullMarked
final class StreamReader implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int MAX_IN_FLIGHT = 256;

  /** Answers beyond so many bytes are dropped, and asked for again. */
  private static final long MAX_BYTES = 4 << 20;

  private record StreamInfo(long created, long last) {}

  /** What follows a cursor, of the stream that was created at a time and has reached a sequence. */
  record Batch(List<Document> documents, long created, long last) {}

  private final Supplier<InternalClient> clients;
  private final String stream;
  private final CompletableFuture<?> stopped;
  private @Nullable ApiClient client;
  private int window = 1;

  /** What has confirmed the last batch, and serves the next one. */
  private @Nullable StreamInfo latest;

  /**
   * Makes a reader whose waits end with a CancellationException once {@code stopped} is complete.
   */
  StreamReader(Supplier<InternalClient> clients, String stream, CompletableFuture<?> stopped) {
    this.clients = clients;
    this.stream = stream;
    this.stopped = stopped;
  }

  Batch read(Cursor cursor) throws IOException {
    StreamInfo before = latest == null ? info() : latest;
    latest = null;
    if (before.created() == cursor.created() && before.last() == cursor.sequence()) {
      return new Batch(List.of(), before.created(), before.last());
    }
    List<Document> documents = fetch(cursor.sequence(), before.last());
    if (!continues(cursor, before)) {
      documents = List.of(new Document.Reset(before.created()));
    }
    StreamInfo after = info();
    if (after.created() != before.created() || after.last() < before.last()) {
      throw new IOException("the stream was replaced while it was read");
    }
    latest = after;
    return new Batch(documents, after.created(), after.last());
  }

  /** How many sequences of the stream are behind a cursor; all of them if it has gone back. */
  long lag(Cursor cursor) throws IOException {
    latest = null;
    StreamInfo now = info();
    return continues(cursor, now) ? now.last() - cursor.sequence() : now.last();
  }

  /**
   * Whether the stream still has the history that was copied. A restore or an unclean election may
   * change it.
   */
  private boolean continues(Cursor cursor, StreamInfo info) throws IOException {
    if (cursor.sequence() == 0 || info.last() < cursor.sequence()) {
      return cursor.sequence() == 0;
    }
    Document.Stored known =
        cursor.lastMessage() == 0
            ? null
            : message(await(ask("MSG.GET", "{\"seq\":" + cursor.lastMessage() + "}")));
    return known == null ? info.created() == cursor.created() : known.time() == cursor.lastTime();
  }

  private List<Document> fetch(long after, long last) throws IOException {
    AtomicLong bytes = new AtomicLong();
    List<CompletableFuture<byte[]>> answers = new ArrayList<>();
    for (long from = after + 1; from <= last && answers.size() < window; from++) {
      boolean isFirst = answers.isEmpty();
      answers.add(
          ask("MSG.GET", "{\"seq\":" + from + ",\"next_by_subj\":\">\"}")
              .thenApply(
                  body ->
                      bytes.addAndGet(body.length) <= MAX_BYTES || isFirst ? body : new byte[0]));
    }
    await(CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new)));
    List<Document> documents = new ArrayList<>();
    long reached = after;
    while (reached - after < answers.size()) {
      byte[] answer = answers.get((int) (reached - after)).join();
      if (answer.length == 0) {
        break;
      }
      Document.Stored next = message(answer);
      long dropped = next == null ? last : next.sequence() - 1;
      if (dropped < reached) {
        throw new IOException("a get was answered with an earlier message");
      }
      if (dropped > reached) {
        documents.add(new Document.Dropped(reached + 1, dropped));
      }
      if (next != null) {
        documents.add(next);
      }
      reached = next == null ? last : next.sequence();
    }
    long fitting = MAX_BYTES * answers.size() / Math.max(1, bytes.get());
    window = (int) Math.max(1, Math.min(Math.min(MAX_IN_FLIGHT, fitting), 4L * documents.size()));
    return documents;
  }

  private StreamInfo info() throws IOException {
    JsonObject info = checked(parse(await(ask("INFO", ""))));
    if (Leadership.isLeaderless(info)) {
      throw new IOException("the stream has no leader");
    }
    return new StreamInfo(nanos(info.text("created")), info.object("state").number("last_seq"));
  }

  /** Null if the stream has no such message. */
  private static Document.@Nullable Stored message(byte[] body) throws IOException {
    JsonObject answer = parse(body);
    if (ApiError.in(answer).filter(error -> error.errCode() == ApiError.NO_MESSAGE).isPresent()) {
      return null;
    }
    Stored found = Stored.in(checked(answer));
    Message message = found.message();
    return new Document.Stored(
        found.sequence(),
        nanos(found.time()),
        message.subject(),
        found.headers(),
        message.payload());
  }

  private static JsonObject parse(byte[] body) {
    return JsonObject.read(new String(body, UTF_8));
  }

  private static JsonObject checked(JsonObject answer) throws IOException {
    Optional<ApiError> error = ApiError.in(answer);
    if (error.isPresent()) {
      throw new IOException(error.get().description());
    }
    return answer;
  }

  private static long nanos(String time) {
    return Duration.between(Instant.EPOCH, Instant.parse(time)).toNanos();
  }

  private CompletableFuture<byte[]> ask(String request, String body) {
    client = client == null ? new ApiClient(clients.get()) : client;
    return client.request("STREAM." + request + "." + stream, body.getBytes(UTF_8));
  }

  private <T> T await(CompletableFuture<T> answer) throws IOException {
    try {
      CompletableFuture.anyOf(answer, stopped).get(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException("JetStream does not answer for this account", e);
    } catch (InterruptedException e) {
      stopped.complete(null); // the flag stays clear, or it would close the queue's file
    }
    answer.cancel(false);
    return answer.join();
  }

  /** Closes the client. The next read opens another. */
  @Override
  public void close() {
    if (client != null) {
      client.close();
      client = null;
    }
  }
}
