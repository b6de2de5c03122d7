package io.natrium.mqtt;

import io.natrium.mqtt.account.MqttAccounts;
import io.natrium.mqtt.account.Rehearsal;
import io.natrium.mqtt.admin.SessionAdmin;
import io.natrium.mqtt.options.MqttOptions;
import io.natrium.mqtt.options.MqttSection;
import io.natrium.spi.account.UserDirectory;
import io.natrium.spi.config.ReloadPlan;
import io.natrium.spi.link.LeaderHandover;
import io.natrium.spi.plugin.ConfigHandle;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.DrainReason;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.PluginReloads;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.plugin.ServerReady;
import io.natrium.spi.session.JetStreamSandbox;
import io.natrium.spi.session.StreamCounts;
import io.natrium.spi.transport.TlsPolicy;
import io.natrium.spi.transport.TransportProvider;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes MQTT clients on a listener of its own, as the block {@code mqtt} says, and those of the
 * WebSocket listener. Thread: the plugin's control thread.
 */
public final class MqttPlugin implements ServerPlugin {

  private static final Logger LOG = LoggerFactory.getLogger(MqttPlugin.class);

  private ConfigHandle<MqttOptions> options;
  private volatile MqttListener listener;
  private volatile MqttAccounts accounts;
  private Optional<Rehearsal> rehearsal = Optional.empty();

  /** Makes the plugin. */
  public MqttPlugin() {}

  @Override
  public void declare(Declaration declaration) {
    options = declaration.section(new MqttSection(this::plan));
    declaration.uses(UserDirectory.class, false).uses(TlsPolicy.class, false).drainsFirst();
    // This service of jetstream only orders the start and the stop. A dependency in the manifest
    // would close all devices whenever jetstream is reloaded.
    declaration.uses(LeaderHandover.class, false).uses(PluginReloads.class, false);
    declaration.uses(StreamCounts.class, false);
    declaration.uses(JetStreamSandbox.class, false).uses(ServerReady.class, false);
  }

  @Override
  public void start(PluginContext context) throws IOException {
    MqttOptions wanted = options.get();
    if (!wanted.listens()) {
      LOG.debug("No port is configured for MQTT clients");
      return;
    }
    accounts = new MqttAccounts(context, options::get);
    TransportProvider tcp =
        context
            .transports()
            .byScheme("tcp")
            .orElseThrow(() -> new IllegalStateException("mqtt needs the plugin tcp"));
    MqttListener opened;
    try {
      opened = MqttListener.open(tcp, wanted, accounts);
    } catch (IOException e) {
      throw new IOException("Unable to listen for MQTT connections: " + e.getMessage(), e);
    }
    listener = opened;
    context.protocols().register(new MqttProtocol(accounts, opened.endpoint()));
    context.transports().announce("mqtt", opened.localUrl());
    context.monitoring().describe("mqtt", out -> opened.describe(out, tcp));
    SessionAdmin.serve(context, accounts);
    LOG.info("Listening for MQTT clients on {}", opened.url());
    rehearse(context);
  }

  /** Only on a new server: after a reload of the plugin, most of that code has run. */
  private void rehearse(PluginContext context) {
    Rehearsal made = accounts.newRehearsal();
    rehearsal = Optional.of(made);
    context.whenAvailable(JetStreamSandbox.class, made::use);
    AtomicBoolean wasStarting = new AtomicBoolean();
    context.whenAvailable(
        ServerReady.class,
        ready -> {
          if (wasStarting.getAndSet(ready.isEmpty()) && ready.isPresent()) {
            made.begin().thenAccept(isDone -> LOG.debug("Rehearsed a first client: {}", isDone));
          }
        });
  }

  private ReloadPlan plan(MqttOptions from, MqttOptions to) {
    MqttListener open = listener;
    if (open == null) {
      return to.listens() && !from.listens()
          ? ReloadPlan.reject("config reload not supported for MQTT: reload the plugin")
          : ReloadPlan.apply(() -> {});
    }
    accounts.forgetRemoved(); // before this reload can bring them back
    ReloadPlan plan = MqttSection.whileListening(from, to, open.port());
    return plan instanceof ReloadPlan.Reject ? plan : open.plan(to);
  }

  @Override
  public CompletionStage<Void> drain(DrainReason reason, Duration grace) {
    MqttListener open = listener;
    if (open == null) {
      return CompletableFuture.completedStage(null);
    }
    MqttAccounts draining = accounts; // the next start may come before the port is closed
    CompletionStage<Void> stopped = open.stopAccepting();
    if (reason == DrainReason.LAME_DUCK) {
      return stopped;
    }
    draining.beginDrain();
    return stopped.thenCompose(done -> draining.close());
  }

  @Override
  public void stop() {
    rehearsal.ifPresent(running -> running.use(Optional.empty()));
    rehearsal = Optional.empty();
    if (listener != null) {
      listener.stopAccepting(); // no drain follows a failed start
    }
    listener = null;
    accounts = null;
  }
}
