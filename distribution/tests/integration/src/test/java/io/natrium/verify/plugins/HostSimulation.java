package io.natrium.verify.plugins;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.NatsServer;
import io.natrium.kernel.inproc.InProcessConnection;
import io.natrium.kernel.plugin.PluginResult;
import io.natrium.kernel.plugin.PluginState;
import io.natrium.kernel.plugin.lifecycle.SourceJar;
import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.AuthRequest;
import io.natrium.spi.auth.Authenticator;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.DrainReason;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.LastingSink;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.Pause;
import io.natrium.spi.session.PublishResult;
import io.natrium.testkit.Await;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One seeded run of a server whose plugins are installed, updated, failed and removed while
 * requests and strangers arrive. The seed decides the steps and the fate of each start; a start may
 * wait at a gate, so that later steps fall into it. The jars only forward to {@link Script}.
 */
public final class HostSimulation {

  /** The second and third use the classes of the first. The third checks the logins. */
  static final List<String> IDS = List.of("simbase", "simuser", "simdoor");

  private static final int STEPS = 40;
  private static final Duration START_LIMIT = Duration.ofMillis(250);
  private static volatile HostSimulation running;

  private enum Fate {
    WORKS,
    KEEPS_PAUSE,
    THROWS,
    HANGS
  }

  private final long seed;
  private final Random random;
  private final Path directory;
  private final List<WeakReference<ClassLoader>> loaders;
  private final List<String> history = new CopyOnWriteArrayList<>();
  private final Map<String, AtomicInteger> starts = new ConcurrentHashMap<>();
  private final Queue<CountDownLatch> gates = new ConcurrentLinkedQueue<>();
  private final Queue<Pause> keptPauses = new ConcurrentLinkedQueue<>();
  private final List<AtomicInteger> answers = new CopyOnWriteArrayList<>();
  private final List<CompletableFuture<PluginResult>> operations = new ArrayList<>();
  private final List<InProcessConnection> strangers = new ArrayList<>();
  private volatile boolean isCalm = true;
  private NatsServer server;
  private InternalClient client;

  HostSimulation(long seed, Path directory, List<WeakReference<ClassLoader>> loaders) {
    this.seed = seed;
    this.random = new Random(seed * 0x9E3779B97F4A7C15L);
    this.directory = directory;
    this.loaders = loaders;
  }

  List<String> history() {
    return history;
  }

  void run() throws Exception {
    running = this;
    for (String id : IDS) {
      write(id, 0);
    }
    server =
        NatsServer.builder()
            .configText("required_plugins: [simdoor]")
            .withoutListener()
            .pluginsDirectory(directory)
            .build();
    try {
      client = server.start().client();
      client.subscribe(
          "reply.*",
          null,
          answer -> answers.get(Integer.parseInt(answer.subject().substring(6))).incrementAndGet());
      isCalm = false;
      for (int step = 0; step < STEPS; step++) {
        step(IDS.get(random.nextInt(IDS.size())), step + 1);
      }
      if (random.nextInt(4) > 0) {
        recover();
      }
    } finally {
      history.add("shutdown");
      server.close();
      running = null;
    }
    assertTrue(operations.stream().allMatch(each -> each.join() != null));
    assertTrue(answers.stream().allMatch(count -> count.get() <= 1), "answered twice: " + answers);
    for (InProcessConnection stranger : strangers) {
      byte[] all =
          assertTimeoutPreemptively(Duration.ofSeconds(30), stranger.input()::readAllBytes);
      assertFalse(new String(all, UTF_8).contains("PONG"), "a stranger got in");
    }
    for (String id : IDS) {
      Await.until("the threads of " + id + " have ended", () -> Loaders.threads(id).isEmpty());
    }
  }

  private void step(String id, int step) throws IOException {
    switch (random.nextInt(12)) {
      case 0, 1, 2 -> {
        write(id, step);
        begin("update " + id, server.reloadPlugin(id, Duration.ZERO));
      }
      case 3 -> begin("remove " + id, server.unloadPlugin(id, Duration.ZERO));
      case 4, 5 -> begin("install " + id, server.loadPlugin(directory.resolve(id + ".jar")));
      case 6 -> begin("fail " + id, server.pluginHost().fail(id, "a simulated fault"));
      case 7, 8 -> openGate();
      case 9 -> endPause();
      default -> knock();
    }
    ask(id);
    if (random.nextInt(3) > 0) {
      Await.until("the host rests or waits at a gate", () -> isIdle() || !gates.isEmpty());
    }
  }

  private void begin(String what, CompletableFuture<PluginResult> operation) {
    history.add(what);
    operations.add(operation);
  }

  private boolean isIdle() {
    return operations.stream().allMatch(CompletableFuture::isDone);
  }

  private void openGate() {
    CountDownLatch gate = gates.poll();
    if (gate != null) {
      gate.countDown();
    }
  }

  private void endPause() {
    Pause pause = keptPauses.poll();
    try {
      if (pause != null) {
        pause.end();
      }
    } catch (IllegalStateException stopped) {
      history.add("a stopped build cannot end the pause");
    }
  }

  private synchronized void ask(String id) {
    AtomicInteger count = new AtomicInteger();
    answers.add(count);
    String reply = "reply." + (answers.size() - 1);
    history.add("ask " + id + " for " + reply);
    if (client.publish(Message.of(id, reply, null, new byte[0])) == PublishResult.NO_INTEREST) {
      count.incrementAndGet();
    }
  }

  private void knock() throws IOException {
    InProcessConnection stranger = server.connect();
    strangers.add(stranger);
    stranger.output().write("CONNECT {\"user\":\"mallory\"}\r\nPING\r\n".getBytes(UTF_8));
  }

  /** Whatever has happened, an operator can bring all plugins back, and no request is left. */
  private void recover() {
    isCalm = true;
    Await.until(
        "all operations are over",
        () -> {
          openGate();
          return isIdle();
        });
    for (String id : IDS) {
      server.loadPlugin(directory.resolve(id + ".jar")).join();
      server.reloadPlugin(id, Duration.ZERO).join();
    }
    for (String id : IDS) {
      assertEquals(PluginState.ACTIVE, server.pluginHost().plugin(id).orElseThrow().state(), id);
    }
    Await.until("each request has an answer", () -> answers.stream().allMatch(n -> n.get() > 0));
  }

  private void write(String id, int build) throws IOException {
    SourceJar.of(id)
        .manifest("Plugin-Version", "1.0." + build)
        .manifest("Plugin-Dependencies", id.equals("simbase") ? null : "simbase")
        .source(
            "test." + id + ".Entry",
            """
            package test.%s;
            import io.natrium.spi.plugin.*;
            public class Entry implements ServerPlugin {
              final ServerPlugin script;
              public Entry() throws Exception {
                script = (ServerPlugin) Class.forName("%s", true, ClassLoader.getSystemClassLoader())
                    .getConstructor(String.class, ServerPlugin.class).newInstance("%1$s", this);
              }
              public void declare(Declaration declaration) { script.declare(declaration); }
              public void start(PluginContext context) throws Exception { script.start(context); }
              public void beforeDrain(DrainReason why, java.time.Duration grace) {
                script.beforeDrain(why, grace);
              }
            }
            """
                .formatted(id, Script.class.getName()))
        .write(directory, id + ".jar");
  }

  /** What the plugins do. It holds its entry object, so whatever keeps it keeps the classes. */
  public static final class Script implements ServerPlugin, Authenticator {

    private final HostSimulation world = running;
    private final String id;
    private final ServerPlugin entry;
    private volatile Pause pause;

    public Script(String id, ServerPlugin entry) {
      this.id = id;
      this.entry = entry;
      world.loaders.add(new WeakReference<>(entry.getClass().getClassLoader()));
    }

    @Override
    public void declare(Declaration declaration) {
      if (!world.isCalm) { // the first build has to start, also on a busy machine
        declaration.startWithin(START_LIMIT);
      }
      if (id.equals("simdoor")) {
        declaration.authenticates();
      }
    }

    @Override
    public void start(PluginContext context) throws InterruptedException {
      int start = world.starts.computeIfAbsent(id, any -> new AtomicInteger()).incrementAndGet();
      Random dice = new Random(new Random(world.seed + 1000L * start + id.hashCode()).nextLong());
      Fate fate = world.isCalm ? Fate.WORKS : fate(dice.nextInt(40));
      world.history.add("start " + start + " of " + entry.getClass().getName() + ": " + fate);
      pause = context.sessions().pause();
      pause.begin();
      CountDownLatch started = new CountDownLatch(1);
      serve(context, started);
      if (!world.isCalm && dice.nextInt(3) == 0) {
        CountDownLatch gate = new CountDownLatch(1);
        world.gates.add(gate);
        gate.await(START_LIMIT.toMillis() / 2, TimeUnit.MILLISECONDS);
        world.gates.remove(gate);
      }
      if (fate == Fate.KEEPS_PAUSE) {
        world.keptPauses.add(pause);
      } else {
        CompletableFuture.runAsync(pause::end, context.executors().serial("resume")).join();
      }
      if (fate == Fate.HANGS) { // until the host interrupts it, if it has a short limit
        new CountDownLatch(1).await(2 * START_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
      }
      if (fate == Fate.THROWS || fate == Fate.HANGS) {
        throw new IllegalStateException("a simulated bad start");
      }
      started.countDown();
    }

    private static Fate fate(int roll) {
      return roll < 1
          ? Fate.HANGS
          : roll < 9 ? Fate.THROWS : roll < 15 ? Fate.KEEPS_PAUSE : Fate.WORKS;
    }

    /** Like a real service, a build that is not up yet loses what it gets. */
    private void serve(PluginContext context, CountDownLatch started) {
      InternalClient own = context.sessions().internal(Grant.GLOBAL_ACCOUNT, id);
      own.subscribe(
          id,
          null,
          new LastingSink(
              request -> {
                if (started.getCount() == 0) {
                  own.publish(request.reply(), new byte[0]);
                } else {
                  world.history.add("lost " + request.reply());
                }
              }));
      if (id.equals("simdoor")) {
        context.auth().register(this);
      }
    }

    @Override
    public void beforeDrain(DrainReason reason, Duration grace) {
      pause.begin();
    }

    @Override
    public boolean required() {
      return true;
    }

    @Override
    public CompletionStage<AuthDecision> decide(AuthRequest request) {
      return CompletableFuture.completedStage(new AuthDecision.Abstain());
    }
  }
}
