package io.natrium.launcher.logging;

import io.natrium.kernel.options.LoggingOptions;
import io.natrium.launcher.os.FileFailure;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.ILoggerFactory;
import org.slf4j.LoggerFactory;

/**
 * Writes log lines. Until {@link #configure} is called lines are held back, so that those of the
 * start already go where the configuration says.
 *
 * <p>Thread-safe: one lock guards the target and the line buffer; levels are read without it.
 */
public final class ServerLog {
  private static final int MAX_HELD = 4096;
  private static final int INITIAL_LINE = 512;

  private record Held(LogLevel level, Instant time, String text) {}

  private final Object lock = new Object();
  private final long pid = ProcessHandle.current().pid();
  private final byte[] process = ("[" + pid + "] ").getBytes(StandardCharsets.US_ASCII);
  private final String program;
  private final LogRateLimit rateLimit =
      new LogRateLimit(
          System::nanoTime,
          report ->
              CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run).execute(report),
          (level, text) -> write(level, text, null));
  private volatile boolean used = true;
  private volatile boolean debug = true;
  private volatile boolean trace;

  // guarded by lock
  private LoggingOptions settings = LoggingOptions.defaults();
  private LineClock clock;
  private LogTarget target;
  private List<Held> held = new ArrayList<>();
  private byte[] line = new byte[INITIAL_LINE];
  private boolean failed;

  ServerLog(String program) {
    this.program = program;
  }

  /**
   * Binds slf4j to a log of this kind, unless the system property {@code slf4j.provider} names
   * another provider: then a log is returned that writes nothing and opens nothing.
   */
  public static ServerLog bind() {
    if (System.getProperty("slf4j.provider") == null) {
      // named, it is not searched for; otherwise slf4j says on standard error that it was named
      System.setProperty("slf4j.provider", ServerLogProvider.class.getName());
      System.setProperty("slf4j.internal.verbosity", "WARN");
    }
    UtilLogging.propose();
    ILoggerFactory loggers = LoggerFactory.getILoggerFactory();
    if (loggers instanceof ServerLoggerFactory ours) {
      return ours.log();
    }
    ServerLog unused = new ServerLog("");
    unused.used = false;
    return unused;
  }

  /**
   * Takes settings into use, at start and at reload, and writes the lines held back. The settings
   * in use stay when the new ones cannot be obeyed.
   *
   * @throws IOException if the file or server cannot be opened; names it
   */
  public void configure(LoggingOptions wanted) throws IOException {
    if (!used) {
      return;
    }
    synchronized (lock) {
      if (target == null || !sameTarget(wanted, settings)) {
        LogTarget opened = open(wanted);
        LogTarget former = target;
        target = opened;
        if (former != null) {
          former.close();
        }
      }
      settings = wanted;
      rateLimit.reset(wanted.rateLimit());
      clock = wanted.logtime() ? new LineClock(wanted.logtimeUtc()) : null;
      debug = wanted.debug();
      trace = wanted.trace();
      release();
    }
  }

  private static boolean sameTarget(LoggingOptions one, LoggingOptions other) {
    return one.file().equals(other.file())
        && one.remoteSyslog().equals(other.remoteSyslog())
        && one.sizeLimit() == other.sizeLimit()
        && one.maxFiles() == other.maxFiles()
        && one.syslog() == other.syslog();
  }

  /** Closes and opens the log file, after it was moved away; says so in the log. */
  public void reopen() {
    if (!used) {
      return;
    }
    synchronized (lock) {
      if (settings.file().isEmpty()) {
        write(LogLevel.INFO, "File log re-open ignored, not a file logger", null);
        return;
      }
      try {
        LogTarget opened = open(settings);
        target.close();
        target = opened;
        write(LogLevel.INFO, "File log re-opened", null);
      } catch (IOException e) {
        write(
            LogLevel.ERROR,
            "File log could not be re-opened: " + FileFailure.describe(e.getMessage(), e),
            null);
      }
    }
  }

  /** Writes what is held back, to standard error if nothing was configured. */
  public void flush() {
    rateLimit.report();
    synchronized (lock) {
      if (target == null && used) {
        target = new StandardErrorTarget();
        clock = new LineClock(false);
        debug = false;
        release();
      }
    }
  }

  LogRateLimit rateLimit() {
    return rateLimit;
  }

  boolean debugEnabled() {
    return debug;
  }

  boolean traceEnabled() {
    return trace;
  }

  void write(LogLevel level, String text, Throwable cause) {
    String whole = cause == null ? text : text + causeOf(cause);
    Instant now = Instant.now();
    synchronized (lock) {
      if (target != null) {
        put(level, now, whole);
      } else if (held.size() < MAX_HELD) {
        held.add(new Held(level, now, whole));
      }
    }
  }

  private LogTarget open(LoggingOptions wanted) throws IOException {
    try {
      if (!wanted.file().isEmpty()) {
        return new FileTarget(
            Path.of(wanted.file()), wanted.sizeLimit(), wanted.maxFiles(), this::note);
      }
      if (!wanted.remoteSyslog().isEmpty()) {
        return SyslogTarget.remote(wanted.remoteSyslog(), program);
      }
      return wanted.syslog() ? SyslogTarget.local(program) : new StandardErrorTarget();
    } catch (IOException e) {
      String what =
          wanted.file().isEmpty() ? "error connecting to syslog: " : "error opening file: ";
      throw new IOException(what + FileFailure.describe(e.getMessage(), e), e);
    }
  }

  private void release() {
    List<Held> lines = held;
    held = new ArrayList<>(0);
    for (Held each : lines) {
      if (each.level != LogLevel.DEBUG || debug) {
        put(each.level, each.time, each.text);
      }
    }
  }

  private void put(LogLevel level, Instant time, String text) {
    int length = compose(level, time, text, target.bare(), target.coloured());
    try {
      target.write(level, line, length);
      failed = false;
    } catch (IOException e) {
      fallBack(level, time, text, e);
    }
  }

  /** The line goes to standard error; the reason too, once until a write succeeds. */
  private void fallBack(LogLevel level, Instant time, String text, IOException reason) {
    LogTarget standardError = new StandardErrorTarget();
    try {
      if (!failed) {
        failed = true;
        int length =
            compose(LogLevel.ERROR, time, "Unable to write the log: " + reason, false, false);
        standardError.write(LogLevel.ERROR, line, length);
      }
      standardError.write(level, line, compose(level, time, text, false, false));
    } catch (IOException e) {
      failed = true; // standard error is closed as well: there is no one left to tell
    }
  }

  private byte[] note(LogLevel level, String text) {
    // the shared buffer is in use by the line that caused the note
    byte[] before = line;
    line = new byte[INITIAL_LINE];
    int length = compose(level, Instant.now(), text, false, false);
    byte[] note = Arrays.copyOf(line, length);
    line = before;
    return note;
  }

  private int compose(LogLevel level, Instant time, String text, boolean bare, boolean coloured) {
    boolean json = settings.json();
    byte[] bytes =
        (json ? JsonLine.of(level, time, pid, text) : LogText.indented(text))
            .getBytes(StandardCharsets.UTF_8);
    int needed = bytes.length + 96;
    if (line.length < needed) {
      line = new byte[needed];
    }
    int at = 0;
    if (!bare && !json) {
      at = append(process, at);
      if (clock != null) {
        at = clock.putTime(line, at, time.getEpochSecond(), time.getNano());
      }
      at = append(coloured ? level.colouredLabel : level.plainLabel, at);
    }
    at = append(bytes, at);
    if (at == 0 || line[at - 1] != '\n') {
      line[at++] = '\n';
    }
    return at;
  }

  private int append(byte[] bytes, int at) {
    System.arraycopy(bytes, 0, line, at, bytes.length);
    return at + bytes.length;
  }

  private String causeOf(Throwable cause) {
    if (!debug) {
      return ": " + LogText.value(cause.toString());
    }
    StringWriter trace = new StringWriter();
    cause.printStackTrace(new PrintWriter(trace));
    return "\n" + LogText.lines(trace.toString());
  }
}
