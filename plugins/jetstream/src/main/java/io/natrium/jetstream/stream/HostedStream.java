package io.natrium.jetstream.stream;

import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.ingest.HeapBudget;
import io.natrium.jetstream.messages.StoredMessages;
import java.util.function.LongSupplier;

/**
 * A stream as its consumers are given it.
 *
 * @param account account that it belongs to
 * @param number its number in the log, never used twice
 * @param config its configuration at this moment
 * @param messages its messages
 * @param heap what all streams of the server and their consumers may take
 * @param historyEnd its last sequence when it began to keep publishes as they come: after a
 *     restore, a standby, a mirror, a subject transform or another retention. Otherwise 0.
 */
public record HostedStream(
    String account,
    long number,
    StreamConfig config,
    StoredMessages messages,
    HeapBudget heap,
    LongSupplier historyEnd) {}
