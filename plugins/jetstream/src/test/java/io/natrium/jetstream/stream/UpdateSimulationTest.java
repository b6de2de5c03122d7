package io.natrium.jetstream.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.jetstream.config.StreamConfig;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** After an update, a stream does what it would after a restart. */
class UpdateSimulationTest {

  @Test
  void shouldDoTheSameWithAndWithoutRestarts() {
    long first = Long.getLong("natrium.test.seed", 1);
    int count = Integer.getInteger("natrium.test.seeds", 100);
    Set<String> missing = new TreeSet<>(UpdateSimulation.FIELDS.keySet());
    missing.addAll(List.of("marker", "repetition", "withheld"));
    for (long seed = first; seed < first + count; seed++) {
      UpdateSimulation simulation = new UpdateSimulation(seed);
      simulation.run(80);
      missing.removeAll(simulation.reached);
    }
    if (count >= 100) {
      assertEquals(Set.of(), missing);
    }
  }

  @Test
  void shouldChangeEveryFieldThatCanChange() {
    Set<String> fields = new TreeSet<>();
    for (RecordComponent field : StreamConfig.class.getRecordComponents()) {
      fields.add(field.getName().replaceAll("[A-Z]", "_$0").toLowerCase(Locale.ROOT));
    }
    fields.removeAll(Set.of("name", "storage", "allow_msg_counter", "persist_mode"));
    assertEquals(fields, UpdateSimulation.FIELDS.keySet());
  }
}
