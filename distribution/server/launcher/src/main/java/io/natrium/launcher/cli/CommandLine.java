package io.natrium.launcher.cli;

import io.natrium.spi.wire.Quoted;
import java.util.Locale;
import java.util.Map;

/**
 * What a command line asks for.
 *
 * @param request what to do
 * @param configFile the configuration file as given, or null
 * @param reloadFile the operand of {@code --test_reload}, or null
 * @param signal the operand of {@code --signal}, or null
 * @param pluginsDirectory the operand of {@code --plugins_dir}, or null
 * @param overlay values laid over the root map of the configuration file
 */
public record CommandLine(
    Request request,
    String configFile,
    String reloadFile,
    String signal,
    String pluginsDirectory,
    Map<String, Object> overlay) {

  /** The things a command line can ask for. */
  public enum Request {
    SERVE,
    TEST_CONFIGURATION,
    SIGNAL,
    VERSION,
    HELP,
    HELP_TLS
  }

  /** Reads a command line. */
  public static CommandLine parse(String... arguments) throws UsageException {
    FlagParser parser = new FlagParser(arguments);
    parser.parse();
    Map<Flag, Object> values = parser.values();
    Request request = request(values, parser.firstOperand());
    if (request == Request.VERSION || request == Request.HELP || request == Request.HELP_TLS) {
      return new CommandLine(request, null, null, null, null, Map.of());
    }
    String configFile = emptyToNull((String) values.get(Flag.CONFIG));
    String signal = emptyToNull((String) values.get(Flag.SIGNAL));
    if (signal != null) {
      return new CommandLine(Request.SIGNAL, configFile, null, signal, null, Map.of());
    }
    String reloadFile = emptyToNull((String) values.get(Flag.TEST_RELOAD));
    if (request == Request.TEST_CONFIGURATION) {
      if (configFile == null) {
        throw UsageException.ofRequest(
            "must specify [-c, --config] option to check configuration file syntax");
      }
    } else if (reloadFile != null) {
      throw UsageException.ofRequest("--test_reload can only be used together with -t");
    }
    boolean plainTest = request == Request.TEST_CONFIGURATION && reloadFile == null;
    Map<String, Object> overlay = plainTest ? Map.of() : new Overlay(values).toMap();
    return new CommandLine(
        request, configFile, reloadFile, null, (String) values.get(Flag.PLUGINS_DIR), overlay);
  }

  private static Request request(Map<Flag, Object> values, String operand) throws UsageException {
    if (Boolean.TRUE.equals(values.get(Flag.VERSION))) {
      return Request.VERSION;
    }
    if (Boolean.TRUE.equals(values.get(Flag.HELP))) {
      return Request.HELP;
    }
    if (Boolean.TRUE.equals(values.get(Flag.HELP_TLS))) {
      return Request.HELP_TLS;
    }
    if (operand != null) {
      return switch (operand.toLowerCase(Locale.ROOT)) {
        case "version" -> Request.VERSION;
        case "help" -> Request.HELP;
        default -> throw UsageException.ofRequest("unrecognized command: " + Quoted.of(operand));
      };
    }
    return Boolean.TRUE.equals(values.get(Flag.TEST)) ? Request.TEST_CONFIGURATION : Request.SERVE;
  }

  private static String emptyToNull(String text) {
    return text == null || text.isEmpty() ? null : text;
  }
}
