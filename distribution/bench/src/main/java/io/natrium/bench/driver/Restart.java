package io.natrium.bench.driver;

import io.natrium.bench.check.Findings;
import io.natrium.bench.load.ServerProcess;
import io.natrium.bench.load.StreamSetup;
import io.natrium.bench.net.NatsUrl;
import io.natrium.bench.net.Reactor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures starts of a server with a filled store.
 *
 * @param folder has a store for each server, which is filled if it is not there
 * @param streams number of streams
 * @param messages number of messages in all of them, on 10,000 subjects
 * @param consumers number of consumers of the first stream, each with a filter
 */
public record Restart(Path folder, int streams, int messages, int consumers) {

  private static final int SUBJECTS = 10_000;

  /** Messages before each end, so that there is something to recover. */
  private static final int LATEST = 1_000;

  private RunningServer.Start start(ServerCommand command) throws IOException {
    String store = folder.resolve(command.label()).toString();
    return RunningServer.measure(command, List.of(), List.of("-js", "-sd", store));
  }

  private static Reactor connect(RunningServer server) throws IOException {
    return new Reactor(NatsUrl.parse("127.0.0.1:" + server.port()), new Findings());
  }

  /** Fills the store of a server, unless it is there. */
  public void fill(ServerCommand command) throws IOException, InterruptedException {
    if (Files.exists(folder.resolve(command.label()))) {
      return;
    }
    try (RunningServer server = start(command).server();
        Reactor reactor = connect(server)) {
      StreamSetup setup = new StreamSetup(reactor);
      setup.streams(streams, "limits");
      setup.consumers(consumers, "C", i -> "S0." + i);
      setup.messages(messages, streams, SUBJECTS);
      server.terminate();
    }
  }

  /** Starts a server, publishes some messages, and ends it with KILL or TERM; gives the figures. */
  public Map<String, Object> once(ServerCommand command, boolean kills)
      throws IOException, InterruptedException {
    RunningServer.Start start = start(command);
    try (RunningServer server = start.server();
        Reactor reactor = connect(server)) {
      ServerProcess process = new ServerProcess(server.pid());
      Map<String, Object> figures = new LinkedHashMap<>();
      figures.put("ready_ms", start.readyMillis());
      figures.put("ready_cpu_ms", process.cpuSeconds() * 1000);
      figures.put("rss_mb", process.residentMegabytes());
      figures.put("threads", process.threads());
      new StreamSetup(reactor).messages(LATEST, streams, SUBJECTS);
      if (kills) {
        server.kill();
      } else {
        server.terminate();
      }
      return figures;
    }
  }
}
