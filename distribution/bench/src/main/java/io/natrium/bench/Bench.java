package io.natrium.bench;

import io.natrium.bench.load.Load;
import io.natrium.bench.load.Modes;
import io.natrium.bench.load.ServerProcess;
import io.natrium.bench.net.NatsUrl;
import io.natrium.bench.report.Json;
import java.io.IOException;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The command line. */
public final class Bench {

  private static final String USAGE =
      """
      bench modes                      names of the modes
      bench load --mode NAME --url URL [--pid SERVER] [--warm S] [--time S] [--label TEXT]
                 [--far URL,... --far-pids SERVER,...]
                                       one run, one line of JSON; status 2 if messages were
                                       lost, duplicated, reordered or damaged. With --far, subscribers
                                       and responders connect to those servers
      bench compare --reference COMMAND --natrium COMMAND [--modes REGEX] [--rounds N]
                    [--warm S] [--time S] [--share] [--fresh] [--out FILE.jsonl]
                    [--svg FILE] [--markdown FILE] [--tolerance SHARE]
                                       both servers, interleaved; status 1 after a bad run. With
                                       --tolerance, also if Natrium is worse than the reference,
                                       such as a former release, by more than that share
      bench startup --reference COMMAND --natrium COMMAND --edge COMMAND [--runs N] [--busy N]
                    [--settle S] [--out FILE.jsonl]
                                       time from exec to "Server is ready", idle memory, of those
                                       that are given, in turn
      bench restart --reference COMMAND --natrium COMMAND --store FOLDER
            [--streams N] [--messages N] [--consumers N] [--runs N]
                                       the same with streams, after TERM and after KILL; the
                                       stores are filled once and stay in the folder
      bench first --reference COMMAND --before COMMAND --natrium COMMAND [--rounds N]
                  [--modes REGEX] [--java EXECUTABLE] [--out FILE.jsonl]
                                       what clients meet that connect the moment a server is ready,
                                       with TLS and without; with --java status 1 if a start costs
                                       more runs of "java -version" than its budget. One client's
                                       wait: js-stream, js-mqtt, js-burst, tls-mutual, tls-retry
      bench mqtt [--reference COMMAND] [--mosquitto COMMAND] [--natrium COMMAND] [--modes REGEX]
                 [--rounds N] [--warm S] [--time S] [--out FILE.jsonl]
                                       MQTT 3.1.1 with those that are given, in turn; modes: qos0,
                                       qos0-fan, qos1, qos1-stored, reconnect, devices, and on
                                       request devices-stored and fleet
      bench embedded [--jvms N] [--warm N] [--budget-ms N] [--out FILE.jsonl]
                                       start and stop of a server inside a JVM: the first one, and
                                       those after it
      bench plot --in FILE.jsonl --svg FILE
                                       the plot of an earlier comparison
      COMMAND is the path of an executable, or a command line with {port} in it. It must end up
      as the process that was started: a script has to exec.
      """;

  private Bench() {}

  /** Runs a command. */
  public static void main(String[] words) {
    System.exit(run(List.of(words), System.out, System.err));
  }

  static int run(List<String> words, PrintStream out, PrintStream err) {
    String command = words.isEmpty() ? "help" : words.get(0);
    List<String> rest = words.isEmpty() ? words : words.subList(1, words.size());
    try {
      switch (command) {
        case "modes" -> new Modes().names().forEach(out::println);
        case "load" -> {
          return load(rest, out, err);
        }
        case "compare" -> {
          return CompareCommand.run(rest, out);
        }
        case "startup" -> {
          return StartupCommand.run(rest, out);
        }
        case "restart" -> {
          return RestartCommand.run(rest, out);
        }
        case "first" -> {
          return FirstCommand.run(rest, out);
        }
        case "mqtt" -> MqttCommand.run(rest, out);
        case "embedded" -> {
          return EmbeddedCommand.run(rest, out);
        }
        case "plot" -> CompareCommand.plot(rest);
        default -> {
          err.print(USAGE);
          return command.equals("help") ? 0 : 64;
        }
      }
      return 0;
    } catch (IllegalArgumentException wrong) {
      err.println("bench: " + wrong.getMessage());
      return 64;
    } catch (IOException failure) {
      err.println("bench: " + failure);
      return 1;
    }
  }

  private static int load(List<String> words, PrintStream out, PrintStream err) throws IOException {
    Arguments given =
        new Arguments(
            words,
            Set.of("mode", "url", "pid", "warm", "time", "label", "far", "far-pids"),
            Set.of());
    String mode = given.required("mode");
    Load load =
        new Load(
            NatsUrl.parse(given.required("url")),
            new ServerProcess(
                given.count("pid", 0), listed(given, "far-pids").map(Long::valueOf).toList()),
            given.number("warm", 1),
            given.number("time", 3),
            10);
    Map<String, Object> line = new LinkedHashMap<>();
    line.put("label", given.text("label", ""));
    line.put("mode", mode);
    Map<String, Object> results =
        load.run(new Modes().get(mode), listed(given, "far").map(NatsUrl::parse).toList());
    line.putAll(results);
    out.println(Json.write(line));
    if (Json.number(results, "bad") == 0) {
      return 0;
    }
    err.println("bench: " + results.get("notes"));
    return 2;
  }

  private static Stream<String> listed(Arguments given, String option) {
    return Stream.of(given.text(option, "").split(",")).filter(each -> !each.isEmpty());
  }
}
