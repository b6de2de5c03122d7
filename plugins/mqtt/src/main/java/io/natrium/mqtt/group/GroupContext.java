package io.natrium.mqtt.group;

import io.natrium.mqtt.options.MqttOptions;
import io.natrium.mqtt.stream.MqttStreams;
import io.natrium.mqtt.stream.StreamApi;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.subject.AccountHash;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the groups of one account have in common. Thread: any. */
record GroupContext(
    String account,
    InternalClient client,
    StreamApi api,
    Supplier<MqttOptions> options,
    Executor thread) {

  static final String PREFIX = "$MQTT.sub.";

  private static final Logger LOG = LoggerFactory.getLogger(GroupContext.class);

  MqttOptions.Sessions sessions() {
    return options.get().sessions();
  }

  /** Where the servers with members of a group report. Each JetStream domain has its own. */
  String loadSubject(String group) {
    return PREFIX + group + '.' + AccountHash.of(api.prefixOf(MqttStreams.SESSIONS));
  }

  /** Runs a task on the plugin's thread, unless the plugin has stopped. */
  void later(Runnable task) {
    try {
      thread.execute(task);
    } catch (RejectedExecutionException stopped) {
      LOG.debug("MQTT has stopped before a task of a shared subscription", stopped);
    }
  }
}
