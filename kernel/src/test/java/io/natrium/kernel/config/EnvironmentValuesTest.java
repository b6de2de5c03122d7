package io.natrium.kernel.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.natrium.kernel.options.ServerOptionsSection;
import io.natrium.shared.config.ConfigParser;
import io.natrium.shared.config.section.SectionRegistry;
import io.natrium.spi.config.ReloadPlan;
import org.junit.jupiter.api.Test;

/** Messages name the variable in place of what it holds. */
class EnvironmentValuesTest {

  private final TestSource source = new TestSource();

  private ConfigLoader loader() {
    SectionRegistry registry = new SectionRegistry();
    registry.add(
        "kernel", new ServerOptionsSection((from, to) -> ReloadPlan.unchanged(), options -> {}));
    return new ConfigLoader(new ConfigParser(source), registry, Overlay.none());
  }

  private String refusal(String text) {
    ConfigOrigin origin = new ConfigOrigin.Text(text);
    String told =
        assertThrows(ConfigRejectedException.class, () -> loader().load(origin)).getMessage();
    assertEquals(
        told,
        assertThrows(ConfigRejectedException.class, () -> loader().test(origin)).getMessage());
    return told;
  }

  @Test
  void standInNoMessageOfASection() {
    source.env("WAIT", "hunter2hunter");
    assertEquals(
        "configuration:1:1: error parsing ping_interval: time: invalid duration \"$WAIT\"\n",
        refusal("ping_interval: $WAIT"));
  }

  @Test
  void standInNoMessageInPartEither() {
    source.env("ADDRESS", "localhost:hunter2").env("WAIT", "30xy");
    assertEquals(
        "configuration:1:1: could not parse port \"$ADDRESS\"\n", refusal("listen: $ADDRESS"));
    String wait = refusal("ping_interval: $WAIT");
    assertFalse(wait.contains("xy"), wait);
  }

  @Test
  void leaveOtherMessagesAlone() {
    source.env("NAME", "nonsense-1");
    assertEquals(
        "configuration:2:1: unknown field \"nonsense\"\n",
        refusal("server_name: $NAME\nnonsense: 1"));
  }
}
