package io.natrium.verify.plugins;

import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.MonitorEndpoint;
import io.natrium.spi.monitor.MonitorRequest;
import java.util.function.BiConsumer;

/** A monitoring endpoint whose answer a test writes. */
public record ScriptedEndpoint(String name, BiConsumer<MonitorRequest, JsonOut> script)
    implements MonitorEndpoint {
  @Override
  public void answer(MonitorRequest request, JsonOut out) {
    script.accept(request, out);
  }
}
