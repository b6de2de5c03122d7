package io.natrium.tools.migrate.client;

import static io.natrium.tools.migrate.client.ClusterFlags.require;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.DefaultParser;
import org.apache.commons.cli.MissingArgumentException;
import org.apache.commons.cli.Option;
import org.apache.commons.cli.Options;
import org.apache.commons.cli.ParseException;
import org.apache.commons.cli.UnrecognizedOptionException;
import org.jspecify.annotations.NullMarked;

/** Parses flags. Its errors never repeat a value, as those of Commons CLI do. Pure. */
@NullMarked
public final class Flags {

  private static final String NOT_A_FLAG = "an argument is not a flag";

  /** The flags of a command line, and its other arguments. */
  public record Line(Map<String, String> flags, List<String> operands) {
    Map<String, String> withoutOperands() {
      require(operands.isEmpty(), NOT_A_FLAG);
      return flags;
    }
  }

  private Flags() {}

  /**
   * The values by flag, such as {@code --user}; that of a switch is "true".
   *
   * @param unknown the start of the error for any other flag
   */
  public static Map<String, String> parse(
      List<String> arguments,
      Collection<String> switches,
      Collection<String> valued,
      String unknown) {
    return parseLine(arguments, switches, valued, unknown).withoutOperands();
  }

  static Line parseLine(
      List<String> arguments,
      Collection<String> switches,
      Collection<String> valued,
      String unknown) {
    Options options = new Options();
    valued.forEach(flag -> options.addOption(null, flag.substring(2), true, null));
    switches.forEach(flag -> options.addOption(null, flag.substring(2), false, null));
    CommandLine line;
    try {
      line =
          DefaultParser.builder()
              .setAllowPartialMatching(false)
              .setStripLeadingAndTrailingQuotes(false)
              .get()
              .parse(options, arguments.toArray(String[]::new));
    } catch (MissingArgumentException e) {
      throw new MigrationException("--" + e.getOption().getLongOpt() + " needs a value");
    } catch (ParseException e) {
      String word = e instanceof UnrecognizedOptionException other ? other.getOption() : "";
      String flag = word.split("=", 2)[0].replaceFirst("^--?", "--");
      require(flag.matches("--[a-z-]+"), NOT_A_FLAG);
      throw new MigrationException(
          switches.contains(flag) ? flag + " takes no value" : unknown + flag);
    }
    Map<String, String> flags = new HashMap<>();
    for (Option given : line.getOptions()) {
      String flag = "--" + given.getLongOpt();
      require(flags.put(flag, given.getValue("true")) == null, flag + " is given twice");
    }
    return new Line(flags, line.getArgList());
  }
}
