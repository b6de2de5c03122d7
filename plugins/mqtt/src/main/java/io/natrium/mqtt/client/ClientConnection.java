package io.natrium.mqtt.client;

import io.natrium.mqtt.codec.PacketException;
import io.natrium.spi.session.ClientSession;
import io.natrium.spi.transport.IoLoop;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** The connection of a client. Thread: its loop, unless a method says otherwise. */
public interface ClientConnection {
  /** The peer as the log names it. Thread: any. */
  String name();

  /** The loop that owns the connection. Thread: any. */
  IoLoop loop();

  /** The client as the router sees it. */
  ClientSession session();

  /** Runs a task on the loop and sends what came of it, unless the connection ends. Thread: any. */
  void later(Runnable task);

  /** Goes on {@link #later} with the result of a step. A failed step ends the connection. */
  <T> void after(CompletionStage<T> step, Consumer<? super T> next);

  /** As {@link #after}; further packets of the client wait until then. */
  <T> void holdUntil(CompletionStage<T> step, Consumer<? super T> next);

  /** Logs why the server cannot serve the client, and ends the connection. */
  void fail(String why);

  /** Ends the connection for a packet that the server does not take. */
  void refuse(PacketException wrong);
}
