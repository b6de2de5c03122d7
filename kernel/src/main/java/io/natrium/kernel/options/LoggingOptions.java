package io.natrium.kernel.options;

import java.util.Objects;

/**
 * What is logged and where. Immutable.
 *
 * @param file the log file; empty for standard error
 * @param sizeLimit the size in bytes at which the file is rotated; 0 for never
 * @param maxFiles how many rotated files are kept; 0 for all
 * @param syslog true logs to the system's log
 * @param remoteSyslog the address of a remote syslog; empty for none
 * @param debug true logs debug messages
 * @param trace true logs the protocol
 * @param traceVerbose true traces the system account too
 * @param traceHeaders true traces only the headers of messages
 * @param logtime true puts the time before each line
 * @param logtimeUtc true uses UTC for it
 * @param json true writes each line as a JSON object
 * @param rateLimit lines of one kind per second; 0 for no limit
 */
public record LoggingOptions(
    String file,
    long sizeLimit,
    long maxFiles,
    boolean syslog,
    String remoteSyslog,
    boolean debug,
    boolean trace,
    boolean traceVerbose,
    boolean traceHeaders,
    boolean logtime,
    boolean logtimeUtc,
    boolean json,
    int rateLimit) {

  private static final int RATE_LIMIT = 5;

  public LoggingOptions {
    Objects.requireNonNull(file, "file");
    Objects.requireNonNull(remoteSyslog, "remoteSyslog");
  }

  /** The same with the default rate limit. */
  public LoggingOptions(
      String file,
      long sizeLimit,
      long maxFiles,
      boolean syslog,
      String remoteSyslog,
      boolean debug,
      boolean trace,
      boolean traceVerbose,
      boolean traceHeaders,
      boolean logtime,
      boolean logtimeUtc,
      boolean json) {
    this(
        file,
        sizeLimit,
        maxFiles,
        syslog,
        remoteSyslog,
        debug,
        trace,
        traceVerbose,
        traceHeaders,
        logtime,
        logtimeUtc,
        json,
        RATE_LIMIT);
  }

  /** What a server without configuration uses. */
  public static LoggingOptions defaults() {
    return new LoggingOptions("", 0, 0, false, "", false, false, false, false, true, false, false);
  }
}
