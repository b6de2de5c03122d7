package io.natrium.spi.monitor;

import io.natrium.spi.Stable;
import io.natrium.spi.json.JsonOut;
import java.util.List;

/** A document about a part of the server, as the owner of that part writes it. */
@Stable
public interface MonitorEndpoint {

  /**
   * Name in upper case: {@code VARZ} is served at {@code /varz} and on {@code
   * $SYS.REQ.SERVER.PING.VARZ}.
   */
  String name();

  /**
   * Writes the document, or nothing to leave a request to other servers. Thread: one of the server
   * or of the plugin that asks, never a loop; may block briefly, reads state that others own only
   * through snapshots.
   *
   * @throws BadMonitorRequest if the request cannot be answered; the message is sent in place of
   *     the document
   */
  void answer(MonitorRequest request, JsonOut out);

  /** The part's numbers for {@code /metrics} at this moment. Thread: as for {@link #answer}. */
  default List<Metric> metrics() {
    return List.of();
  }
}
