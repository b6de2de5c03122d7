package io.natrium.launcher;

import io.natrium.kernel.LifecycleListener;
import io.natrium.kernel.NatsServer;
import io.natrium.kernel.ReloadException;
import io.natrium.kernel.ServerStartException;
import io.natrium.kernel.ServerStatistics;
import io.natrium.launcher.logging.ServerLog;
import io.natrium.launcher.logging.ServerLogProvider;
import io.natrium.launcher.os.ProcessExit;
import io.natrium.launcher.os.ProcessFiles;
import io.natrium.launcher.os.SignalActions;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.MarkerFactory;

/**
 * The life of the process around one server: files, log, signals.
 *
 * <p>Started by the main thread; signals come on threads of their own, also before there is a
 * server. Those that end the process are obeyed at once, a reload or lame duck mode when the server
 * is ready.
 */
final class ServerProcess implements SignalActions {
  private final ProcessFiles files;
  private final Object reloadLock = new Object();
  private final Object followLock = new Object();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private volatile boolean hasFailed;
  private volatile String pidFile;
  private volatile String portsDirectory;

  // guarded by this
  private NatsServer server;
  private ServerLog log;
  private Logger logger;
  private boolean ready;
  private boolean lameDuck;
  private boolean reloadAtReady;
  private boolean lameDuckAtReady;

  ServerProcess(String program) {
    this.files = new ProcessFiles(program);
  }

  /** Makes the log known, so that signals can be logged. */
  synchronized void attachLog(ServerLog log, Logger logger) {
    this.log = log;
    this.logger = logger;
  }

  /** Starts the server and the files of the process; returns when clients can connect. */
  void start(NatsServer server) {
    pidFile = server.options().files().pidFile();
    writePid(pidFile);
    server.onLifecycle(
        new LifecycleListener() {
          @Override
          public void started() {
            portsDirectory = server.options().files().portsFileDir();
            writePorts(server);
            synchronized (ServerProcess.this) {
              // A signal may follow the line that says the server is ready before start returns.
              ServerProcess.this.server = server;
            }
          }

          @Override
          public void reloaded() {
            followReload(server);
          }

          @Override
          public void closed() {
            closed.complete(null);
            removePorts();
          }
        });
    server.pluginHost().onTransportsLost(reason -> fail(server, reason));
    server.start();
    boolean reload;
    boolean duck;
    synchronized (this) {
      ready = true;
      reload = reloadAtReady;
      duck = lameDuckAtReady;
    }
    if (reload) {
      reload(server);
    }
    if (duck) {
      lameDuck(server);
    }
  }

  /** A count that moves with whatever the server does. Thread: any, once it has started. */
  long activity() {
    ServerStatistics now = currentServer().statistics();
    return now.messagesIn() + now.messagesOut() + now.totalConnections() + now.subscriptions();
  }

  /** Ends a server that nobody can reach, so that a service manager starts a new one. */
  private void fail(NatsServer target, String reason) {
    hasFailed = true;
    logger.error(MarkerFactory.getMarker(ServerLogProvider.FATAL), "The server ends: " + reason);
    new Thread(target::close, "natrium-exit").start();
  }

  boolean hasFailed() {
    return hasFailed;
  }

  /** Completes shortly before {@link #awaitEnd} returns. */
  CompletionStage<Void> closed() {
    return closed;
  }

  /** Waits for the end of the server. */
  void awaitEnd() {
    try {
      currentServer().awaitClosed();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void interrupt() {
    trapped("interrupt");
    end();
  }

  @Override
  public void terminate() {
    trapped("terminated");
    synchronized (this) {
      if (lameDuck) {
        return;
      }
    }
    end();
  }

  @Override
  public void reload() {
    trapped("hangup");
    NatsServer target;
    synchronized (this) {
      reloadAtReady |= !ready;
      target = ready ? server : null;
    }
    if (target != null) {
      reload(target);
    }
  }

  @Override
  public void reopenLog() {
    trapped("user defined signal 1");
    ServerLog target;
    synchronized (this) {
      target = server == null ? null : log;
    }
    if (target != null) {
      target.reopen();
    }
  }

  @Override
  public void lameDuck() {
    trapped("user defined signal 2");
    NatsServer target;
    synchronized (this) {
      lameDuckAtReady |= !ready;
      target = ready ? server : null;
    }
    if (target != null) {
      lameDuck(target);
    }
  }

  private void end() {
    NatsServer target = currentServer();
    if (target != null) {
      target.close();
    }
    ServerLog pending;
    synchronized (this) {
      pending = log;
    }
    if (pending != null) {
      pending.flush();
    }
    ProcessExit.exit(0);
  }

  private void reload(NatsServer target) {
    synchronized (reloadLock) {
      try {
        target.reload();
      } catch (ReloadException e) {
        logger.error("Failed to reload server configuration: {}", e.getMessage());
      }
    }
  }

  /** Does for the process what a reload asks for, whoever wanted the reload. */
  private void followReload(NatsServer target) {
    synchronized (followLock) {
      try {
        log.configure(target.options().logging());
      } catch (IOException e) {
        logger.error("The log stays where it was: {}", e.getMessage());
      }
      if (!Objects.equals(pidFile, target.options().files().pidFile())) {
        pidFile = target.options().files().pidFile();
        try {
          writePid(pidFile);
        } catch (ServerStartException e) {
          logger.error("{}", e.getMessage());
        }
      }
      if (!Objects.equals(portsDirectory, target.options().files().portsFileDir())) {
        portsDirectory = target.options().files().portsFileDir();
        removePorts();
        writePorts(target);
      }
    }
  }

  private void lameDuck(NatsServer target) {
    synchronized (this) {
      if (lameDuck) {
        return;
      }
      lameDuck = true;
    }
    target.lameDuck();
  }

  private void trapped(String name) {
    Logger target;
    synchronized (this) {
      target = logger;
    }
    if (target != null) {
      target.info("Trapped \"{}\" signal", name);
    }
  }

  private synchronized NatsServer currentServer() {
    return server;
  }

  private void writePid(String file) {
    if (file.isEmpty()) {
      return;
    }
    try {
      files.writePid(file);
    } catch (IOException e) {
      throw new ServerStartException("Could not write pidfile: " + e.getMessage(), e);
    }
  }

  private void writePorts(NatsServer started) {
    String directory = started.options().files().portsFileDir();
    if (directory.isEmpty()) {
      return;
    }
    try {
      files.writePorts(directory, started.ports());
    } catch (IOException e) {
      logger.error("Error writing ports file ({}): {}", files.portsFile(directory), e.getMessage());
    }
  }

  private void removePorts() {
    try {
      files.removePorts();
    } catch (IOException e) {
      logger.error("Error cleaning up ports file: {}", e.toString());
    }
  }
}
