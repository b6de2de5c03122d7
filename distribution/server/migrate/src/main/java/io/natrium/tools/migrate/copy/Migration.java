package io.natrium.tools.migrate.copy;

import io.natrium.tools.migrate.api.JetStream;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.client.RejectedException;
import io.natrium.tools.migrate.read.OriginReader;
import io.natrium.tools.migrate.read.Throttle;
import io.natrium.tools.migrate.state.Ledger;
import io.natrium.tools.migrate.state.StreamRecord;
import java.util.Map;

/** What all steps of one run share. Thread: any. */
public record Migration(
    JetStream origin, JetStream target, Ledger ledger, Throttle throttle, Report report) {
  /** See {@link OriginReader}. */
  public OriginReader read(StreamInfo stream, long after, long last, OriginReader.Need need) {
    return new OriginReader(origin, throttle, stream, after, last, need);
  }

  /**
   * Deletes the stream of a record at the target, if it is still the copy that the record names.
   */
  public void deleteCopy(StreamRecord record) {
    ledger.write(record); // fails if another run may be opening it
    if (target
        .findStream(record.stream())
        .filter(copy -> copy.copyOf().equals(record.created()))
        .isPresent()) {
      target.request(
          "STREAM.DELETE." + record.stream(), Map.of(), RejectedException.STREAM_NOT_FOUND);
    }
  }
}
