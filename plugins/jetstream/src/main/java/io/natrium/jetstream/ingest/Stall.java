package io.natrium.jetstream.ingest;

import io.natrium.jetstream.cold.ArchiveRead;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/**
 * The stalled read of a publish, for which its stream no longer waits. Owner: the shard.
 *
 * @param resumed completes on the shard when the publish is to be offered again
 */
@NullMarked
public record Stall(ArchiveRead read, CompletableFuture<Void> resumed) {}
