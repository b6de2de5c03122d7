package io.natrium.shared.jetstream;

import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.NoRespondersException;
import io.natrium.spi.session.PublishResult;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Asks the API of an account, and waits for its response whoever else replies. Thread: any; futures
 * complete on the thread of the reply, which must not block.
 */
public final class ApiClient implements AutoCloseable {
  private record Open(String subject, CompletableFuture<byte[]> response) {}

  private final InternalClient client;
  private final String inbox =
      "_INBOX.natrium." + Long.toUnsignedString(ThreadLocalRandom.current().nextLong(), 36) + '.';
  private final Map<String, Open> open = new ConcurrentHashMap<>();
  private final AtomicLong numbers = new AtomicLong();

  /** Takes the client over. */
  public ApiClient(InternalClient client) {
    this.client = client;
    client.subscribe(inbox + '*', null, this::onReply);
  }

  /** Gives the payload of the response. The caller bounds its wait, and then closes this. */
  public CompletableFuture<byte[]> request(String request, byte[] body) {
    return requestOn(ApiPrefix.LOCAL.subject(request), body);
  }

  /** Likewise for a whole subject, which may be of another domain. */
  public CompletableFuture<byte[]> requestOn(String subject, byte[] body) {
    String reply = inbox + numbers.incrementAndGet();
    CompletableFuture<byte[]> response = new CompletableFuture<>();
    open.put(reply, new Open(subject, response));
    if (client.publish(Message.of(subject, reply, null, body)) != PublishResult.DELIVERED) {
      open.remove(reply);
      response.completeExceptionally(new NoRespondersException(subject));
    }
    return response;
  }

  private void onReply(Message reply) {
    boolean isResponse = ApiResponse.isIn(reply);
    Open request =
        isResponse || ApiResponse.isNoResponders(reply) ? open.remove(reply.subject()) : null;
    if (request == null) {
      return;
    }
    if (isResponse) {
      request.response().complete(reply.payload());
    } else {
      request.response().completeExceptionally(new NoRespondersException(request.subject()));
    }
  }

  /** Closes the client, and fails the open requests with a {@link TimeoutException}. */
  @Override
  public void close() {
    client.close();
    for (Open request : open.values()) {
      request
          .response()
          .completeExceptionally(new TimeoutException("no answer on " + request.subject()));
    }
  }
}
