package io.natrium.mqtt.account;

import io.natrium.mqtt.will.Departure;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Occupies a client identifier while the server works on its session, so that a client that comes
 * back waits until its will is out. Thread: any.
 */
final class Caretaker implements Occupant {

  private final CompletableFuture<Void> urged = new CompletableFuture<>();
  private final CompletableFuture<Void> gone = new CompletableFuture<>();

  @Override
  public String user() {
    return "";
  }

  @Override
  public boolean isConnected() {
    return false;
  }

  @Override
  public ConnectOrder.Ticket ticket() {
    return ConnectOrder.Ticket.NONE;
  }

  @Override
  public CompletionStage<Void> evict(int reason) {
    urged.complete(null);
    return gone;
  }

  /** Waits for a departure, and urges it when the client comes back. */
  CompletionStage<Void> await(Departure departure) {
    urged.thenRun(departure::urge);
    return departure.done();
  }

  /** Frees the identifier at the end of the work. */
  <T> CompletionStage<T> leaveAfter(
      CompletionStage<T> work, ClientIdentifiers identifiers, String clientId) {
    return work.whenComplete(
        (result, failure) -> {
          identifiers.leave(clientId, this);
          gone.complete(null);
        });
  }
}
