package io.natrium.audit;

import io.natrium.spi.plugin.ConfigHandle;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.DrainReason;
import io.natrium.spi.plugin.Handover;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.plugin.ServerProfile;
import io.natrium.spi.store.StateDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a trail of who did what in a stream. Thread: the plugin's control thread. */
public final class AuditPlugin implements ServerPlugin {

  private static final Logger LOG = LoggerFactory.getLogger(AuditPlugin.class);
  private static final long TICK_MILLIS = 100;
  private static final Duration LAST_WRITES = Duration.ofSeconds(2);

  /** The parts of the plugin from a start to its stop. */
  private record Run(
      RecordFormat format,
      Backlog backlog,
      Recorder recorder,
      TrailWriter writer,
      Handover handover) {}

  private @Nullable ConfigHandle<AuditOptions> options;
  private @Nullable Run run;
  private Optional<Handover> handover = Optional.empty();
  private Optional<Path> folder = Optional.empty();
  private volatile Optional<ServerProfile> profile = Optional.empty();
  private boolean isShuttingDown;

  @Override
  public void declare(Declaration declaration) {
    options = declaration.section(new AuditSection());
    declaration
        .uses(Handover.class, true)
        .uses(ServerProfile.class, true)
        .uses(StateDirectory.class, false)
        .drainsFirst();
  }

  @Override
  public void start(PluginContext context) throws IOException {
    Supplier<AuditOptions> current = Objects.requireNonNull(options)::get;
    if (current.get().account().isEmpty()) {
      throw new IllegalStateException("it needs plugins { audit { account: NAME } }");
    }
    followServices(context, current.get());
    RecordFormat format = new RecordFormat(context.server(), context.executors().clock());
    Backlog backlog = new Backlog(format, context.executors().memory());
    Optional<SavedState> saved = SavedState.take(handover.orElseThrow(), folder);
    saved.ifPresent(
        state -> {
          state.records().forEach(backlog::addAlways);
          backlog.resume(state.lost(), state.lastLoss());
        });
    backlog.addAlways(format.ofTrail("audit.start", out -> {}));
    Recorder recorder =
        new Recorder(
            context, current, format, backlog, saved.map(SavedState::time).orElse(format.now()));
    TrailWriter writer =
        new TrailWriter(
            context.sessions(),
            current,
            () -> profile.filter(server -> !server.cluster().isEmpty()).isPresent(),
            format,
            backlog,
            recorder,
            saved
                .map(SavedState::check)
                .orElse(
                    folder.isPresent() ? TrailWriter.Check.ANY_RECORD : TrailWriter.Check.NO_STOP));
    run = new Run(format, backlog, recorder, writer, handover.orElseThrow());
    context.interceptors().audit(recorder);
    context.monitoring().register(new AuditDocument(format, backlog, writer));
    ScheduledExecutorService threads = context.executors().pool("trail", 2);
    threads.scheduleWithFixedDelay(recorder::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    threads.scheduleWithFixedDelay(writer::step, 0, TICK_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void followServices(PluginContext context, AuditOptions now) {
    context.whenAvailable(Handover.class, found -> handover = found);
    context.whenAvailable(ServerProfile.class, found -> profile = found);
    if (now.storeDir().isEmpty()) { // the directory stays while JetStream reloads
      context.whenAvailable(
          StateDirectory.class,
          found -> found.ifPresent(state -> folder = Optional.of(state.path().resolve("audit"))));
    } else {
      folder = Optional.of(Path.of(now.storeDir(), "audit"));
    }
  }

  /** Stores what it can while JetStream is still there. Later events wait for the next start. */
  @Override
  public void beforeDrain(DrainReason reason, Duration grace) {
    Run ending = run;
    if (ending == null || reason == DrainReason.LAME_DUCK || reason == DrainReason.RELOAD) {
      return;
    }
    isShuttingDown = reason == DrainReason.SHUTDOWN;
    ending.recorder().flush();
    ending.backlog().recordLosses();
    TrailRecord stop =
        ending
            .format()
            .ofTrail(
                RecordFormat.STOP, out -> out.name("cause").value(RecordFormat.lowerCase(reason)));
    ending.backlog().addAlways(stop);
    try {
      Duration half = grace.dividedBy(2);
      ending.backlog().awaitStored(stop, half.compareTo(LAST_WRITES) < 0 ? half : LAST_WRITES);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    ending.writer().end();
  }

  @Override
  public void stop() {
    Run ended = run;
    if (ended == null) {
      return;
    }
    run = null;
    ended.writer().end();
    ended.recorder().flush();
    Backlog backlog = ended.backlog();
    backlog.recordLosses();
    TrailWriter.Check check = ended.writer().check(); // first: a check that ends adds a record
    SavedState state =
        new SavedState(
            ended.format().now(),
            check,
            backlog.lost(),
            backlog.lastLoss(),
            backlog.first(Integer.MAX_VALUE));
    if (!state.leave(ended.handover(), folder) && isShuttingDown && backlog.size() > 0) {
      LOG.warn(
          "{} audit records are lost; with a store_dir they would wait for the next start",
          backlog.size());
    }
  }
}
