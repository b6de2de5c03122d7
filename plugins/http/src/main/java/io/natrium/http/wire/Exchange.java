package io.natrium.http.wire;

import io.natrium.spi.transport.IoLoop;
import io.netty.handler.codec.http.HttpRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One request and its response. Owner: the connection's loop, on which all its stages complete. */
public final class Exchange {
  private static final int HEADER_OVERHEAD = 128;

  private final Connection connection;
  private final HttpRequest request;
  private final RequestBody body;
  private final Response response;
  private final Reservation reservation;
  private final AtomicLong held = new AtomicLong();
  private Consumer<Problem> onAbort = problem -> {};
  private @Nullable Problem aborted;
  private boolean isEndless;

  Exchange(Connection connection, HttpRequest request) {
    this.connection = connection;
    this.request = request;
    body = new RequestBody(connection, this, request);
    response = new Response(connection, this, request);
    reservation = new Reservation(this);
    long size = request.uri().length();
    for (var headers = request.headers().iteratorCharSequence(); headers.hasNext(); ) {
      var header = headers.next();
      size += HEADER_OVERHEAD + header.getKey().length() + header.getValue().length();
    }
    hold(size);
  }

  public HttpRequest request() {
    return request;
  }

  /** The value of a header that may stand only once. */
  public @Nullable String header(String name) {
    List<String> values = request.headers().getAll(name);
    if (values.size() > 1) {
      throw new Problem(400, "the header " + name + " stands more than once");
    }
    return values.isEmpty() ? null : values.get(0);
  }

  public RequestBody body() {
    return body;
  }

  public Response response() {
    return response;
  }

  public Connection connection() {
    return connection;
  }

  public IoLoop loop() {
    return connection.loop();
  }

  /**
   * Counts memory against the budget until the exchange ends; negative to free it earlier. Thread:
   * any.
   */
  public void hold(long bytes) {
    held.addAndGet(bytes);
    connection.share().add(bytes);
  }

  /**
   * Like {@link #hold}, before a copy is made; false if the connection is evicted, and the copy
   * must not be made. Thread: any.
   */
  public boolean admit(long bytes) {
    held.addAndGet(bytes);
    return connection.share().admit(bytes);
  }

  public Reservation reservation() {
    return reservation;
  }

  /** Says that the response never ends by itself, so nobody waits for that. */
  public void markEndless() {
    isEndless = true;
    connection.endIfAbandoned();
  }

  boolean isEndless() {
    return isEndless;
  }

  /** Sets who ends the waits of the route at an abort. */
  public void onAbort(Consumer<Problem> listener) {
    onAbort = listener;
  }

  /** Fails whatever the route waits for. The route then cleans up and answers. */
  public void abort(Problem problem) {
    if (aborted == null) {
      aborted = problem;
      connection.retire();
      if (response.isAwaited()) {
        connection.cut();
      }
      reservation.end();
      onAbort.accept(problem);
      body.fail(problem);
    }
  }

  public void checkNotAborted() {
    if (aborted != null) {
      throw aborted;
    }
  }

  /** Completes the response, and frees what is held. */
  CompletableFuture<Void> end(@Nullable Problem problem) {
    return response
        .end(problem)
        .whenComplete(
            (sent, failure) -> {
              reservation.end();
              hold(-held.get());
            });
  }
}
