package io.natrium.jetstream.consumer.state;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.StoredConfig;
import io.natrium.spi.json.JsonOut;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigTemplateTest {

  private final ConfigTemplate.Recent recent = new ConfigTemplate.Recent();

  private static ConsumerConfig config(String name, List<String> filters) {
    JsonOut json =
        new JsonOut()
            .beginObject()
            .name("name")
            .value(name)
            .name("durable_name")
            .value(name)
            .name("description")
            .value("a\n\1\"" + filters.size());
    return StoredConfig.ofConsumer(
            json.name("deliver_subject")
                .value("to." + name)
                .name("filter_subjects")
                .values(filters)
                .endObject()
                .text())
        .known();
  }

  private ConfigTemplate template(ConsumerConfig config) {
    return ConfigTemplate.of(ConsumerRecord.json(config, false), config, recent);
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "name", ":", ",", "é\"", "a\\"})
  void shouldGiveBackTheSameJson(String name) {
    ConsumerConfig config =
        config(
            name,
            IntStream.range(0, 40)
                .mapToObj(i -> name + '.' + i + (i % 2 == 0 ? ".>" : ""))
                .toList());
    assertArrayEquals(ConsumerRecord.json(config, false), template(config).fill(config));
  }

  @Test
  void shouldBeSharedByConsumersThatDifferInNamesAndSubjects() {
    assertSame(
        template(config("one", List.of("a.1", "b.1.>"))),
        template(config("other", List.of("a.22", "b.22.>"))));
  }
}
