package io.natrium.jetstream.cold;

import io.natrium.spi.json.JsonOut;

/**
 * The archive of a stream at one moment. Immutable.
 *
 * @param localBytes the messages that are not archived, as the limits count them
 * @param remoteBytes the others
 * @param storedBytes what their objects take
 * @param waitingBytes what the objects take that wait for their deletion
 * @param chunks number of the objects with messages
 * @param damage names an object that is missing or damaged, empty if none is known
 */
public record ArchiveStatus(
    long localBytes,
    long remoteBytes,
    long storedBytes,
    long waitingBytes,
    long chunks,
    Upkeep.Progress progress,
    String damage) {

  /** Writes the field {@code archive} of a stream's state. */
  public void write(JsonOut out) {
    out.name("archive").beginObject().optional("name", progress.archive());
    out.name("local_bytes").value(localBytes).name("remote_bytes").value(remoteBytes);
    out.name("stored_bytes").value(storedBytes).name("chunks").value(chunks);
    out.name("lag_bytes").value(progress.lagBytes()).name("lag").value(progress.lagNanos());
    out.optional("waiting_bytes", waitingBytes);
    String problem = progress.problem();
    out.optional("error", problem + (problem.isEmpty() || damage.isEmpty() ? "" : "; ") + damage)
        .endObject();
  }
}
