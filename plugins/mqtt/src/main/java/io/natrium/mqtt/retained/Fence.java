package io.natrium.mqtt.retained;

import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Keeps a status or a will from replacing that of a later connection. The writer notes the last
 * sequence of the topic, confirms that it holds the session, and has the stream expect that
 * sequence. So the write fails however long it is held up after the confirmation. Immutable.
 *
 * @param id a message ID, empty where the message is published only once
 * @param expected from {@link RetainedMessages#sequenceOf}, before the confirmation began
 * @param confirmed fails if the session is lost
 * @param confirm begins another confirmation
 */
public record Fence(
    String id, long expected, CompletionStage<?> confirmed, Supplier<CompletionStage<?>> confirm) {

  /** In place of a sequence: writes to the topic are in flight, so it is not known. */
  static final long ANY = -1;
}
