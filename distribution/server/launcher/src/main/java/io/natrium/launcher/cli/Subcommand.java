package io.natrium.launcher.cli;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A command line that begins with a word, such as {@code plugin} or {@code store}.
 *
 * @param name that word
 * @param arguments the rest, without {@code --plugins_dir}, which all subcommands take
 * @param pluginsDirectory the operand of that flag
 */
@NullMarked
public record Subcommand(String name, List<String> arguments, @Nullable String pluginsDirectory) {

  /** Reads a command line that is not empty. */
  public static Subcommand parse(String... words) throws UsageException {
    Deque<String> rest = new ArrayDeque<>(List.of(words));
    String name = rest.remove();
    List<String> arguments = new ArrayList<>();
    String directory = null;
    while (!rest.isEmpty()) {
      String word = rest.remove();
      String[] parts = word.split("=", 2);
      if (!parts[0].matches("--?plugins_dir")) {
        arguments.add(word);
      } else if (parts.length == 1 && rest.isEmpty()) {
        throw UsageException.ofRequest("flag needs an argument: " + word);
      } else {
        directory = parts.length == 2 ? parts[1] : rest.remove();
      }
    }
    return new Subcommand(name, List.copyOf(arguments), directory);
  }
}
