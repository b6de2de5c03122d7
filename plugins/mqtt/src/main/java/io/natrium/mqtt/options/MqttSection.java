package io.natrium.mqtt.options;

import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.config.ConfigView;
import io.natrium.spi.config.HostPort;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.ReloadPlan;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.transport.EndpointAccessReader;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * Reads {@code mqtt}. Thread: whoever reads the configuration; plans run on the plugin's control
 * thread.
 */
public final class MqttSection implements ConfigSection<MqttOptions> {

  private static final String KEY = "mqtt";
  private static final int MAX_PORT = 65_535;
  private static final int MOST_PENDING = 65_535;
  private static final int LONGEST_KEEP_ALIVE = 65_535;
  private static final EndpointAccessReader ACCESS = new EndpointAccessReader(KEY);

  /** Keys of other blocks with which the streams may be at another server. */
  private static final String[] OTHER_SERVERS = {"cluster", "gateway", "leafnodes", "leaf"};

  private final Planning planning;

  /** What a change means for the running listener. */
  public interface Planning {

    /** Prepares the change; see {@link ConfigSection#plan}. */
    ReloadPlan plan(MqttOptions from, MqttOptions to);
  }

  /** Makes the section. */
  public MqttSection(Planning planning) {
    this.planning = planning;
  }

  @Override
  public String name() {
    return KEY;
  }

  @Override
  public Set<String> keys() {
    return Set.of(KEY);
  }

  @Override
  public MqttOptions defaults() {
    return MqttOptions.NONE;
  }

  @Override
  public MqttOptions read(ConfigFields fields, Problems problems) {
    return fields.fields(KEY).map(MqttSection::readBlock).orElse(MqttOptions.NONE);
  }

  private static MqttOptions readBlock(ConfigFields block) {
    Optional<HostPort> listen = block.listen("listen");
    String host = block.text("host", "net").or(() -> listen.map(HostPort::host)).orElse("");
    int port = block.smallInteger("port").orElse(listen.map(HostPort::port).orElse(0));
    if (port < -1 || port > MAX_PORT) {
      block.error(block.has("port") ? "port" : "listen", "port " + port + " is out of range");
    }
    MqttOptions options =
        new MqttOptions(
            host.isEmpty() ? MqttOptions.DEFAULT_HOST : host,
            port,
            block.entry("tls").map(entry -> TlsOptions.read(entry, block.problems(), true)),
            ACCESS.read(block),
            sessions(block),
            queues(block),
            block.bool("reject_qos2_publish").orElse(false),
            block.bool("downgrade_qos2_subscribe").orElse(false),
            maxKeepAlive(block),
            block.bool("strict_session_owner").orElse(false));
    block.finish();
    return options;
  }

  private static MqttOptions.Queues queues(ConfigFields block) {
    int messages = block.smallInteger("max_queued_messages").orElse(0);
    if (messages < 0) {
      block.error("max_queued_messages", "max_queued_messages must not be negative");
    }
    Duration age = block.durationOrSeconds("max_queued_age").orElse(Duration.ZERO);
    if (!age.isZero() && age.toSeconds() < 1) {
      block.error("max_queued_age", "max_queued_age must be at least 1s, or 0 for no limit");
    }
    return new MqttOptions.Queues(messages, age);
  }

  private static Duration maxKeepAlive(ConfigFields block) {
    Optional<Duration> most = block.durationOrSeconds("max_keep_alive");
    if (most.filter(it -> it.toSeconds() < 1 || it.toSeconds() > LONGEST_KEEP_ALIVE).isPresent()) {
      block.error(
          "max_keep_alive", "max_keep_alive must be from 1s to " + LONGEST_KEEP_ALIVE + 's');
    }
    return most.orElse(Duration.ZERO);
  }

  private static MqttOptions.Sessions sessions(ConfigFields block) {
    MqttOptions.Sessions standard = MqttOptions.Sessions.DEFAULT;
    String[] pending = {"max_ack_pending", "max_pending", "max_inflight"};
    int most = block.smallInteger(pending).orElse(0);
    if (most < 0 || most > MOST_PENDING) {
      block.error(
          "max_ack_pending",
          "invalid value " + most + ", should in [0.." + MOST_PENDING + "] range");
    }
    block.skip("consumer_replicas"); // as in the reference, which ignores it
    return new MqttOptions.Sessions(
        positive(block, "ack wait", standard.ackWait(), "ack_wait", "ackwait"),
        positive(block, "JS API timeout", standard.apiTimeout(), "js_api_timeout", "api_timeout"),
        most == 0 ? standard.maxAckPending() : most,
        block.text("js_domain").orElse(""),
        block.count("stream_replicas").orElse(0),
        block.bool("consumer_memory_storage").orElse(false),
        block
            .durationOrSeconds("consumer_inactive_threshold", "consumer_auto_cleanup")
            .orElse(Duration.ZERO));
  }

  private static Duration positive(
      ConfigFields block, String what, Duration standard, String... keys) {
    Duration value = block.durationOrSeconds(keys).orElse(Duration.ZERO);
    if (value.isNegative()) {
      block.error(keys[0], what + " must be a positive value");
    }
    return value.isZero() ? standard : value;
  }

  @Override
  public void check(MqttOptions own, ConfigView all, Problems problems) {
    if (!own.listens()) {
      return; // as in the reference: without a port nothing else counts
    }
    Optional<ConfigMap.Entry> entry = all.root().findLast(KEY);
    Position position = entry.map(ConfigMap.Entry::keyPosition).orElse(Position.none());
    ACCESS.check(own.access(), all, position, problems);
    boolean alone = true;
    for (String key : OTHER_SERVERS) {
      alone &= !all.has(key);
    }
    if (alone && !all.has("jetstream")) {
      problems.error(
          position, "mqtt requires JetStream to be enabled if running in standalone mode");
    }
    if (!all.has("server_name") && (all.has("cluster") || all.has("gateway"))) {
      problems.error(position, "mqtt requires server name to be explicitly set");
    }
  }

  @Override
  public ReloadPlan plan(MqttOptions from, MqttOptions to) {
    return planning.plan(from, to);
  }

  @Override
  public ReloadPlan testReload(MqttOptions from, MqttOptions to) {
    return whileListening(from, to, from.port());
  }

  /** Refuses what cannot change while the server runs. */
  public static ReloadPlan whileListening(MqttOptions from, MqttOptions to, int boundPort) {
    boolean keepsPort = to.port() == boundPort || (to.port() == -1 && from.listens());
    return from.host().equals(to.host())
            && keepsPort
            && from.access().equals(to.access())
            && from.sessions().domain().equals(to.sessions().domain())
            && from.tls().isPresent() == to.tls().isPresent()
        ? ReloadPlan.unchanged()
        : ReloadPlan.reject(
            "config reload not supported for MQTT: host, port, js_domain, authorization and whether there is"
                + " TLS change with a reload of the plugin");
  }
}
