package io.natrium.shared.log.tool;

import java.util.Arrays;
import java.util.List;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.DefaultParser;
import org.apache.commons.cli.DefaultParser.NonOptionAction;
import org.apache.commons.cli.Option;
import org.apache.commons.cli.Options;
import org.apache.commons.cli.ParseException;
import org.jspecify.annotations.NullMarked;

/**
 * The parsed command line of an offline command. A running plugin must not use it, because only the
 * launcher has Commons CLI. Immutable.
 *
 * @param switches those that are given, without their dashes
 * @param operands all other words, also with dashes, since a stream's name may begin with them
 */
@NullMarked
public record Arguments(List<String> switches, List<String> operands) {

  /** Parses the words of a command that takes these switches. */
  public static Arguments parse(List<String> words, List<String> switches) {
    Options options = new Options();
    switches.forEach(name -> options.addOption(null, name, false, null));
    try {
      CommandLine line =
          new DefaultParser(false)
              .parse(options, null, NonOptionAction.SKIP, words.toArray(String[]::new));
      return new Arguments(
          Arrays.stream(line.getOptions()).map(Option::getLongOpt).toList(), line.getArgList());
    } catch (ParseException impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
