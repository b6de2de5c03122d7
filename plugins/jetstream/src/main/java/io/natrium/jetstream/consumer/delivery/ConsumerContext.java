package io.natrium.jetstream.consumer.delivery;

import io.natrium.jetstream.consumer.info.ConsumerEvents;
import io.natrium.jetstream.consumer.protocol.AddedHeader;
import io.natrium.jetstream.consumer.protocol.Outlet;
import io.natrium.jetstream.consumer.receiver.CopyAnswers;
import io.natrium.jetstream.ingest.HeapBudget;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.jetstream.time.ShardTime;
import io.natrium.shared.log.Record;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * What the consumers of one stream have in common. Owner: the stream's thread.
 *
 * @param stream name of the stream
 * @param messages its messages
 * @param outlet where consumers send
 * @param settled takes the sequences of messages that a consumer does not need any more
 * @param events who learns of what is worth telling
 * @param ids makes ids that nobody had before
 * @param ackPrefix what reply subjects of messages begin with, up to the dot before the stream; a
 *     reload may change it
 * @param flowPrefix what reply subjects of flow control begin with, likewise
 * @param domain the server's JetStream domain, empty for none
 * @param largest bytes of the largest message there may be
 * @param record what a consumer reads into during its run
 * @param added makes messages with one header more during a run
 * @param heap counts what the consumers take
 * @param clock converts between times and dates
 * @param copyAnswers whether mirrors and sources answer flow control
 */
public record ConsumerContext(
    String stream,
    StoredMessages messages,
    Outlet outlet,
    LongConsumer settled,
    ConsumerEvents events,
    Supplier<String> ids,
    Supplier<String> ackPrefix,
    Supplier<String> flowPrefix,
    String domain,
    long largest,
    Record record,
    AddedHeader added,
    HeapBudget heap,
    ShardTime clock,
    CopyAnswers copyAnswers) {}
