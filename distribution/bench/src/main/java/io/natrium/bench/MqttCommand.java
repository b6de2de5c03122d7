package io.natrium.bench;

import io.natrium.bench.mqtt.Broker;
import io.natrium.bench.mqtt.Mode;
import io.natrium.bench.report.Json;
import java.io.IOException;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The command {@code mqtt}. */
final class MqttCommand {
  private MqttCommand() {}

  static void run(List<String> words, PrintStream out) throws IOException {
    Arguments given =
        new Arguments(
            words,
            Set.of("reference", "mosquitto", "natrium", "modes", "rounds", "warm", "time", "out"),
            Set.of());
    List<String> labels =
        Stream.of("reference", "mosquitto", "natrium").filter(given::has).toList();
    String wanted = given.text("modes", "qos.*|reconnect|devices");
    Map<String, Mode> modes = Mode.all(given.number("warm", 2), given.number("time", 2));
    modes.keySet().removeIf(name -> !name.matches(wanted));
    if (labels.isEmpty() || modes.isEmpty()) {
      throw new IllegalArgumentException("a broker and a mode are needed; see bench help");
    }
    ResultFile file = ResultFile.of(given);
    for (String mode : modes.keySet()) {
      for (int round = 0; round < given.count("rounds", 3); round++) {
        for (String label : labels) {
          Map<String, Object> line = new LinkedHashMap<>();
          line.put("mode", mode);
          line.put("label", label);
          try (Broker broker = Broker.start(label, given.required(label))) {
            line.putAll(new TreeMap<>(modes.get(mode).run(broker)));
          }
          file.add(line);
          out.println(Json.write(line));
        }
      }
    }
  }
}
