package io.natrium.tools.migrate.copy;

import io.natrium.shared.jetstream.ApiError;
import io.natrium.tools.migrate.api.JetStream;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.read.OriginReader;
import io.natrium.tools.migrate.read.Throttle;
import io.natrium.tools.migrate.state.Ledger;
import io.natrium.tools.migrate.state.StreamRecord;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;

/**
 * What all steps of one run share. Thread: any.
 *
 * @param acceptedLoss matches the names of {@code --accept-loss}
 */
public record Migration(
    JetStream origin,
    JetStream target,
    Ledger ledger,
    Throttle throttle,
    Report report,
    Predicate<String> acceptedLoss) {
  private static final int MAX_PRUNE_REQUEST = 16_000;

  public boolean acceptsLoss(String stream) {
    return acceptedLoss.test(stream) || acceptedLoss.test(report.name(stream));
  }

  /** The stream of a record at the target, if it is still the copy that the record names. */
  public Optional<StreamInfo> findCopy(StreamRecord record) {
    return target
        .findStream(record.stream())
        .filter(copy -> copy.copyOf().equals(record.created()));
  }

  /** Makes a copy go on behind a sequence that it may not have reached. */
  public void skipTo(String stream, long last) {
    target
        .retry()
        .run(
            any -> {
              StreamInfo copy = target.stream(stream);
              if (copy.last() < last) {
                try (BatchWriter writer = new BatchWriter(target, copy)) {
                  writer.finish(last);
                }
              }
              return copy;
            });
  }

  /** Removes messages from a copy, and counts them. The oldest go first, so none resurfaces. */
  public long prune(StreamInfo copy, Ranges ranges) {
    LongAdder removed = new LongAdder();
    ranges.inParts(
        Math.min(MAX_PRUNE_REQUEST, target.serverInfo().number("max_payload") / 2),
        part ->
            removed.add(
                target
                    .request(
                        "STANDBY.PRUNE." + copy.name(),
                        Map.of("origin", copy.copyOf(), "ranges", part))
                    .number("removed")));
    return removed.sum();
  }

  /** Reads the headers of a copy's messages behind a sequence. */
  public OriginReader readCopy(StreamInfo copy, long after) {
    return new OriginReader(target, throttle, copy, after, copy.last(), OriginReader.Need.HEADERS);
  }

  /** Deletes a copy and its record. */
  public void remove(String stream) {
    deleteCopy(ledger.get(stream));
    ledger.remove(stream);
  }

  /** See {@link OriginReader}. */
  public OriginReader read(StreamInfo stream, long after, long last, OriginReader.Need need) {
    return new OriginReader(origin, throttle, stream, after, last, need);
  }

  /**
   * Deletes the stream of a record at the target, if it is still the copy that the record names.
   */
  public void deleteCopy(StreamRecord record) {
    ledger.write(record); // fails if another run may be opening it
    if (findCopy(record).isPresent()) {
      target.request("STREAM.DELETE." + record.stream(), Map.of(), ApiError.STREAM_NOT_FOUND);
    }
  }
}
