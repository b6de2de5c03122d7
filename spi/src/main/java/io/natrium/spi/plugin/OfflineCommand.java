package io.natrium.spi.plugin;

import io.natrium.spi.Stable;
import java.io.PrintStream;
import java.util.List;

/**
 * A command of {@code bin/natrium} that a plugin brings, without a running server: {@code natrium
 * NAME ARGUMENTS}. The manifest of the plugin's jar says {@code Natrium-Command: NAME CLASS}, with
 * commas between several. The class has a constructor without parameters.
 */
@Stable
public interface OfflineCommand {

  /**
   * Runs the command. May block.
   *
   * @param arguments what follows the name
   * @return the exit status: 0 if all is well, 2 if the arguments are wrong
   */
  int run(List<String> arguments, PrintStream out, PrintStream err);
}
