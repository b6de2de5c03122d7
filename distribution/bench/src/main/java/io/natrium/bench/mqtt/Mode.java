package io.natrium.bench.mqtt;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;

/** One measurement on a broker that has just started. */
public interface Mode {
  /** Gives the figures by name; fails if a message is lost, doubled or out of order. */
  Map<String, Long> run(Broker broker) throws IOException;

  /** All modes by name; flows warm up and run for so many seconds. */
  static Map<String, Mode> all(double warm, double time) {
    Map<String, Mode> modes = new LinkedHashMap<>();
    modes.put("qos0", new MessageFlow(1, 0, false, warm, time));
    modes.put("qos0-fan", new MessageFlow(20, 0, false, warm, time));
    modes.put("qos1", new MessageFlow(1, 1, false, warm, time));
    modes.put("qos1-stored", new MessageFlow(1, 1, true, warm, time));
    modes.put("reconnect", new Devices(1000, 1, true)::reconnect);
    modes.put("devices", new Devices(10_000, 10, false)::stayConnected);
    modes.put("devices-stored", new Devices(10_000, 10, true)::stayConnected);
    modes.put("fleet", new Devices(100_000, 2, true)::comeAndGo);
    return modes;
  }
}
