package io.natrium.launcher.os;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(value = OS.LINUX, disabledReason = "reads /proc")
class RunningProcessesTest {

  @Test
  void findsAServerWithALongClassPath() throws IOException {
    Process server =
        new ProcessBuilder(
                "sh", "-c", "echo; read line", "a.jar:".repeat(1000), "io.natrium.launcher.Main")
            .start();
    try {
      assertEquals('\n', server.getInputStream().read());
      assertTrue(new RunningProcesses().servers().contains(server.pid()));
    } finally {
      server.destroy();
    }
  }
}
