package io.natrium.launcher.logging;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;

/**
 * A named logger. Loggers of the server write all levels; those of libraries write warnings and
 * errors, and their notices as debug lines. The notices of a plugin's own code stay notices.
 */
final class ServerLogger extends LegacyAbstractLogger {
  private static final long serialVersionUID = 1L;

  private static final Pattern TOPIC = Pattern.compile("[A-Za-z]{1,20}( [A-Za-z]{1,20})?");

  private final transient ServerLog log;
  private final boolean ours;
  private volatile LogAuthor author = LogAuthor.UNKNOWN;

  /** MicroRaft warns of every election and every late answer, so its warnings are debug lines. */
  private final boolean isChatty;

  /**
   * Each line of the store and of the configuration names another thing that is damaged or wrong.
   */
  private final boolean isRecord;

  ServerLogger(String name, ServerLog log) {
    this.name = name;
    this.log = log;
    this.ours =
        name.startsWith("io.natrium.") || name.equals("io.natrium") || name.startsWith("natrium.");
    this.isRecord =
        name.startsWith("io.natrium.shared.log.")
            || name.equals("natrium.jetstream")
            || name.startsWith("io.natrium.kernel.conductor.");
    this.isChatty = name.startsWith("io.microraft.");
  }

  @Override
  public boolean isTraceEnabled() {
    return ours && log.traceEnabled();
  }

  @Override
  public boolean isDebugEnabled() {
    return ours && log.debugEnabled();
  }

  @Override
  public boolean isInfoEnabled() {
    return writesNotices() || log.debugEnabled();
  }

  private boolean writesNotices() {
    if (author == LogAuthor.UNKNOWN) {
      author = ours ? LogAuthor.OWN : isChatty ? LogAuthor.LIBRARY : LogAuthor.ofCaller();
    }
    return author == LogAuthor.OWN;
  }

  @Override
  public boolean isWarnEnabled() {
    return !isChatty || log.debugEnabled();
  }

  @Override
  public boolean isErrorEnabled() {
    return true;
  }

  @Override
  protected String getFullyQualifiedCallerName() {
    return null;
  }

  @Override
  protected void handleNormalizedLoggingCall(
      Level level, Marker marker, String pattern, Object[] arguments, Throwable cause) {
    String template = String.valueOf(pattern);
    LogLevel own = levelOf(level, marker);
    if (!isLimited(own)
        || log.rateLimit()
            .admits(
                new LogRateLimit.Kind(name, template, topic(template, arguments)),
                own,
                () -> LogText.format(template, arguments))) {
      log.write(own, LogText.format(template, arguments), cause);
    }
  }

  private boolean isLimited(LogLevel level) {
    return !isRecord
        && (level == LogLevel.ERROR || level == LogLevel.WARN || level == LogLevel.INFO);
  }

  /** The first two words of the message where one statement logs all errors of connections. */
  private static String topic(String pattern, Object[] arguments) {
    if (!pattern.equals("{} - {}") || arguments == null || arguments.length != 2) {
      return "";
    }
    Matcher words = TOPIC.matcher(String.valueOf(arguments[1]));
    return words.lookingAt() ? words.group() : "";
  }

  private LogLevel levelOf(Level level, Marker marker) {
    return switch (level) {
      case ERROR ->
          marker != null && marker.getName().equals(ServerLogProvider.FATAL)
              ? LogLevel.FATAL
              : LogLevel.ERROR;
      case WARN -> isChatty ? LogLevel.DEBUG : LogLevel.WARN;
      case INFO -> writesNotices() ? LogLevel.INFO : LogLevel.DEBUG;
      case DEBUG -> LogLevel.DEBUG;
      case TRACE -> LogLevel.TRACE;
    };
  }
}
