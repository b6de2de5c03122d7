package io.natrium.tools.migrate.check;

import io.natrium.spi.json.JsonObject;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.flow.StreamRef;
import io.natrium.tools.migrate.state.Configs;
import io.natrium.tools.migrate.state.StreamRecord;
import java.util.Optional;

/**
 * A stream of the origin that has not been switched.
 *
 * @param atTarget the stream of that name, which need not be a copy
 * @param record as it is or would be stored
 */
public record Candidate(
    StreamRef ref, StreamInfo origin, Optional<StreamInfo> atTarget, StreamRecord record) {
  public String name() {
    return origin.name();
  }

  /** The copy of the origin's present stream. */
  public Optional<StreamInfo> copy() {
    return atTarget.filter(copy -> copy.copyOf().equals(origin.created()));
  }

  /** Whether its configuration is hidden by a fence that is not recorded. */
  boolean hasForeignFence() {
    return !Configs.fencedBy(origin.config()).isEmpty() && !record.config().has("name");
  }

  /** The configuration of its copy. */
  public JsonObject standby() {
    return Configs.standby(origin, record);
  }
}
