package io.natrium.jetstream.stream;

import io.natrium.jetstream.messages.ErasureMark;
import org.jspecify.annotations.NullMarked;

/**
 * How far one replica is with the erasures of its stream.
 *
 * @param last the last erasure that it knows of
 * @param isDone whether its files and the archive have nothing left of that one
 * @param awaitsArchive whether only the archive keeps the last one from being done
 * @param keepsDamagedFiles whether its store has files that no erasure changes
 */
@NullMarked
public record ErasureStatus(
    ErasureMark last, boolean isDone, boolean awaitsArchive, boolean keepsDamagedFiles) {}
