package io.natrium.mqtt.account;

import io.natrium.mqtt.will.Claim;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The connection that uses a client identifier. Thread: any. */
public interface Occupant {
  /** The name of its user, empty if it has none. */
  String user();

  /** False once it only has to store its end. */
  boolean isConnected();

  /** Whether it has its CONNACK, and has not ended. */
  default boolean isAdmitted() {
    return false;
  }

  /** Completes when it is admitted, or is not connected any more. */
  default CompletionStage<Void> whenDecided() {
    return CompletableFuture.completedStage(null);
  }

  /** Its hold on the record of the session, if it has one. */
  default Optional<Claim> claim() {
    return Optional.empty();
  }

  /** When its CONNECT came. */
  ConnectOrder.Ticket ticket();

  /**
   * Ends the connection.
   *
   * @param reason the reason code for the client
   * @return completes when another connection may resume the session
   */
  CompletionStage<Void> evict(int reason);

  /** Ends the connection if its certificate has none of these keys (RLD-09). */
  default void requirePinned(Set<String> keys) {}
}
