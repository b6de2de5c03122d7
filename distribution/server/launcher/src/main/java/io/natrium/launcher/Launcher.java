package io.natrium.launcher;

import io.natrium.kernel.NatsServer;
import io.natrium.kernel.ReloadException;
import io.natrium.kernel.ServerStartException;
import io.natrium.kernel.config.ConfigCheck;
import io.natrium.kernel.config.ConfigException;
import io.natrium.kernel.config.ConfigRejectedException;
import io.natrium.launcher.bundle.BundleCommand;
import io.natrium.launcher.cache.ClassCache;
import io.natrium.launcher.cache.FormerCaches;
import io.natrium.launcher.cache.OwnFiles;
import io.natrium.launcher.cache.Preloading;
import io.natrium.launcher.cache.Training;
import io.natrium.launcher.cli.CommandLine;
import io.natrium.launcher.cli.HelpText;
import io.natrium.launcher.cli.SignalCommand;
import io.natrium.launcher.cli.Subcommand;
import io.natrium.launcher.cli.UsageException;
import io.natrium.launcher.logging.ServerLog;
import io.natrium.launcher.logging.ServerLogProvider;
import io.natrium.launcher.memory.HeapKeeper;
import io.natrium.launcher.os.OsSignals;
import io.natrium.launcher.os.RunningProcesses;
import io.natrium.launcher.os.Systemd;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MarkerFactory;

/** Does what a command line asks for. Used once, by the main thread. */
final class Launcher {
  private static final int FAILED = 1;
  private static final int MISUSED = 2;
  private static final int RESTART_NEEDED = 3;

  private final Servers servers;
  private final String program =
      System.getProperty(ServerLogProvider.PROGRAM_PROPERTY, "nats-server");
  private final PrintStream out;
  private final PrintStream err;

  Launcher(Servers servers, PrintStream out, PrintStream err) {
    this.servers = servers;
    this.out = out;
    this.err = err;
  }

  /**
   * Runs to the end of the server, or of the command.
   *
   * @return the exit status
   */
  int run(String[] arguments) {
    // Under any other name it stands in for nats-server, whose one line tools parse.
    if (program.equals("natrium") && List.of(arguments).equals(List.of("version"))) {
      return print(VersionText.level() + VersionText.build());
    }
    if (arguments.length == 1 && arguments[0].equals("cache")) {
      return makeClassCache();
    }
    try {
      if (arguments.length > 0 && !arguments[0].startsWith("-")) {
        OptionalInt status = run(Subcommand.parse(arguments));
        if (status.isPresent()) {
          return status.getAsInt();
        }
      }
      CommandLine commandLine = CommandLine.parse(arguments);
      return switch (commandLine.request()) {
        case VERSION -> print(VersionText.level());
        case HELP -> print(HelpText.usage() + VersionText.build());
        case HELP_TLS -> print(HelpText.tls());
        case SIGNAL -> {
          new SignalCommand(new RunningProcesses()).send(commandLine.signal());
          yield 0;
        }
        case TEST_CONFIGURATION -> check(commandLine);
        case SERVE ->
            Training.wanted()
                ? serve(null, Training.overlay(), plugins(commandLine))
                : serve(commandLine.configFile(), commandLine.overlay(), plugins(commandLine));
      };
    } catch (UsageException e) {
      return misused(e);
    }
  }

  /** Gives the exit status; empty if there is no such command. */
  private OptionalInt run(Subcommand command) throws UsageException {
    PluginDirectories plugins = PluginDirectories.of(command.pluginsDirectory(), this::warn);
    Path home = Optional.ofNullable(System.getProperty("natrium.home")).map(Path::of).orElse(null);
    List<String> arguments = command.arguments();
    return switch (command.name()) {
      case "plugin" ->
          OptionalInt.of(
              plugins.isIgnoring()
                  ? FAILED
                  : new PluginCommand(plugins.changeable(), out, err).run(arguments));
      case "bundle" ->
          OptionalInt.of(
              plugins.isIgnoring()
                  ? FAILED
                  : new BundleCommand(home, plugins.all(), out, err).run(arguments));
      default ->
          new OfflineCommands(
                  OptionalPlugins.addTo(plugins.all()),
                  home == null ? null : home.resolve("optional"),
                  out,
                  err)
              .run(command.name(), arguments);
    };
  }

  private int makeClassCache() {
    try {
      ClassCache cache =
          ClassCache.ofInstallation()
              .orElseThrow(() -> new IOException("NATRIUM_CACHE is off, or cksum is missing"));
      return print(cache.make() + "\n");
    } catch (IOException e) {
      return failed(e);
    }
  }

  private int print(String text) {
    out.print(text);
    return 0;
  }

  private int misused(UsageException e) {
    if (e.flagSyntax()) {
      err.println(e.getMessage());
      err.print(HelpText.usage());
      return MISUSED;
    }
    err.println(program + ": " + e.getMessage());
    return FAILED;
  }

  private int check(CommandLine commandLine) throws UsageException {
    String configFile = commandLine.configFile();
    String next = commandLine.reloadFile();
    try {
      NatsServer.Builder tested =
          servers.describe(configFile, commandLine.overlay(), plugins(commandLine));
      ConfigCheck found = next == null ? tested.test() : tested.testReload(Path.of(next));
      found.advice().forEach(one -> err.println(program + ": " + one));
      found.logins().forEach(this::warn);
      err.println(
          program + ": configuration file " + configFile + " is valid (" + found.digest() + ")");
      if (next != null) {
        err.println(program + ": configuration file " + next + " can be reloaded");
      }
      return 0;
    } catch (ReloadException e) {
      failed(e);
      return RESTART_NEEDED;
    } catch (ConfigException | ConfigRejectedException | ServerStartException e) {
      return failed(e);
    }
  }

  private int failed(Exception e) {
    err.println(program + ": " + e.getMessage());
    return FAILED;
  }

  private int serve(String configFile, Map<String, Object> overlay, PluginDirectories plugins) {
    ServerProcess process = new ServerProcess(program);
    boolean allSignals = OsSignals.install(process);
    ServerLog log = ServerLog.bind();
    Logger logger = LoggerFactory.getLogger(Launcher.class);
    Preloading.begin();
    NatsServer server;
    try {
      server = servers.describe(configFile, overlay, plugins).build().configure();
      log.configure(server.options().logging());
    } catch (ConfigException | ConfigRejectedException | ServerStartException | IOException e) {
      return failed(e);
    }
    process.attachLog(log, logger);
    logger.debug(
        "Java {} of {}", System.getProperty("java.version"), System.getProperty("java.home"));
    if (!allSignals) {
      logger.debug("Lame duck mode by USR2 is off, because _JAVA_SR_SIGNUM names no other signal");
    }
    try {
      process.start(server);
    } catch (ConfigException | ConfigRejectedException e) {
      return failed(e);
    } catch (ServerStartException e) {
      logger.error(MarkerFactory.getMarker(ServerLogProvider.FATAL), e.getMessage());
      log.flush();
      return FAILED;
    }
    OwnFiles.open();
    ClassCache.ofInstallation().ifPresent(ClassCache::refreshInBackground);
    if (Training.wanted()) {
      return train(server, plugins, logger);
    }
    try {
      Systemd.reportReady();
    } catch (IOException e) {
      logger.error("systemd was not told that the server is ready: {}", e.getMessage());
    }
    HeapKeeper.keep(process::activity, process.closed());
    process.awaitEnd();
    log.flush();
    return process.hasFailed() ? FAILED : 0;
  }

  /**
   * Has the archive hold what clients and a configuration take. One without that is worth having
   * too, so a failure is only told.
   */
  private int train(NatsServer server, PluginDirectories plugins, Logger logger) {
    FormerCaches.removeDuringTraining();
    HeapKeeper.beginForCommand();
    try {
      Training.run(
          server, file -> servers.describe(file.toString(), Training.overlay(), plugins).build());
    } catch (IOException | RuntimeException e) { // a plugin's too
      logger.warn("The class cache will be incomplete: {}", e.toString());
    }
    return 0;
  }

  private PluginDirectories plugins(CommandLine commandLine) throws UsageException {
    return PluginDirectories.of(commandLine.pluginsDirectory(), this::warn).withOptional();
  }

  private void warn(String text) {
    err.println(program + ": " + text);
  }
}
