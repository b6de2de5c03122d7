package io.natrium.system.monitor;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.MonitorRequest;

/** The queues between threads of the server ({@code IPQUEUESZ}). Thread: any but a loop. */
public record QueuesDocument(Descriptions parts) {
  public void write(MonitorRequest request, JsonOut out) {
    out.beginObject();
    parts
        .descriptions(Descriptions.QUEUES)
        .forEach(
            (name, queue) -> {
              if (name.contains(request.text("filter"))
                  && (request.flag("all") || isBusy(JsonObject.read(queue)))) {
                out.name(name).raw(queue);
              }
            });
    out.endObject();
  }

  private static boolean isBusy(JsonObject queue) {
    return queue.number("pending") + queue.number("in_progress") > 0;
  }
}
