package io.natrium.kernel.plugin.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.natrium.kernel.plugin.PluginState;
import io.natrium.kernel.plugin.lifecycle.PluginStatus.Cause;
import io.natrium.kernel.plugin.lifecycle.PluginStatus.Prospect;
import org.junit.jupiter.api.Test;

class PluginStatusTest {

  private static final PluginStatus STARTING =
      PluginStatus.FOUND
          .after(Cause.CLASSES_OPENED)
          .after(Cause.DECLARE_RETURNED)
          .after(Cause.OPTIONS_READ)
          .after(Cause.START_BEGAN);

  @Test
  void shouldStayFailedAndRestartableWhileItIsTakenApart() {
    PluginStatus failed = STARTING.after(Cause.FAULT).because("a bug");
    assertEquals(
        new PluginStatus(PluginState.FAILED, "a bug", Prospect.RESTART),
        failed.after(Cause.DRAIN_BEGAN).after(Cause.STOP_RETURNED).after(Cause.CLASSES_CLOSED));
  }

  @Test
  void shouldNotRestartNewClassesThatHaveNeverStarted() {
    PluginStatus reopened =
        STARTING.after(Cause.FAULT).after(Cause.RETRY_WITHOUT_CLASSES).after(Cause.CLASSES_OPENED);
    assertEquals(Prospect.NONE, reopened.after(Cause.FAULT).prospect());
  }

  @Test
  void shouldNameTheCauseAndTheStateOfAWrongTransition() {
    assertEquals(
        "CLASSES_CLOSED cannot happen to a plugin that is STARTING",
        assertThrows(IllegalStateException.class, () -> STARTING.after(Cause.CLASSES_CLOSED))
            .getMessage());
  }
}
