package io.natrium.launcher.logging;

import java.text.MessageFormat;
import java.util.Locale;
import java.util.MissingResourceException;
import java.util.ResourceBundle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Sends what the JDK and plugins write with {@link System.Logger} where slf4j is bound to. Keeps
 * nothing of the caller: loggers are known by their name only. Thread: any.
 */
public final class SystemLoggers extends System.LoggerFinder {

  /** Made by the JDK with the first {@link System#getLogger}. */
  public SystemLoggers() {}

  @Override
  public System.Logger getLogger(String name, Module module) {
    return new Adapter(name, LoggerFactory.getLogger(name));
  }

  /** Writes a message if its level is enabled; bundle, parameters and cause may be null. */
  static void log(
      Logger target,
      System.Logger.Level level,
      ResourceBundle bundle,
      String message,
      Object[] parameters,
      Throwable thrown) {
    if (level != System.Logger.Level.OFF && target.isEnabledForLevel(levelOf(level))) {
      target.atLevel(levelOf(level)).setCause(thrown).log(text(bundle, message, parameters));
    }
  }

  private static Level levelOf(System.Logger.Level level) {
    return switch (level) {
      case ERROR -> Level.ERROR;
      case WARNING -> Level.WARN;
      case INFO -> Level.INFO;
      case DEBUG -> Level.DEBUG;
      default -> Level.TRACE;
    };
  }

  /** The message of the bundle if it has one, with the parameters where it has places for them. */
  private static String text(ResourceBundle bundle, String message, Object[] parameters) {
    String format = message;
    if (bundle != null && message != null) {
      try {
        format = bundle.getString(message);
      } catch (MissingResourceException | ClassCastException none) {
        format = message;
      }
    }
    if (parameters == null || parameters.length == 0 || !hasPlaces(format)) {
      return String.valueOf(format);
    }
    try {
      return new MessageFormat(format, Locale.ROOT).format(parameters);
    } catch (IllegalArgumentException noFormat) {
      return format;
    }
  }

  private static boolean hasPlaces(String format) {
    if (format == null) {
      return false;
    }
    for (int at = format.indexOf('{'); at >= 0; at = format.indexOf('{', at + 1)) {
      if (at + 1 < format.length() && Character.isDigit(format.charAt(at + 1))) {
        return true;
      }
    }
    return false;
  }

  private record Adapter(String name, Logger target) implements System.Logger {

    @Override
    public String getName() {
      return name;
    }

    @Override
    public boolean isLoggable(Level level) {
      return level == Level.ALL || (level != Level.OFF && target.isEnabledForLevel(levelOf(level)));
    }

    @Override
    public void log(Level level, ResourceBundle bundle, String message, Throwable thrown) {
      SystemLoggers.log(target, level, bundle, message, null, thrown);
    }

    @Override
    public void log(Level level, ResourceBundle bundle, String format, Object... parameters) {
      SystemLoggers.log(target, level, bundle, format, parameters, null);
    }
  }
}
