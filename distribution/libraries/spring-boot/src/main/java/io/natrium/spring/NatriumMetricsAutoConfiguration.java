package io.natrium.spring;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.natrium.kernel.NatsServer;
import io.natrium.kernel.ServerStatistics;
import io.nats.client.Connection;
import io.nats.client.Statistics;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;

/**
 * Adds the meters of the connection, {@code nats.client.*}, and of the embedded server, {@code
 * natrium.*}. They read counts that exist anyway, so a message costs nothing more.
 */
@AutoConfiguration(after = NatriumAutoConfiguration.class)
@ConditionalOnClass(MeterBinder.class)
public final class NatriumMetricsAutoConfiguration {

  @Bean
  @ConditionalOnSingleCandidate(Connection.class)
  MeterBinder natsClientMetrics(Connection connection) {
    return registry ->
        new Meters<>(registry, "nats.client.", connection, Connection::getStatistics)
            .counter("messages.in", Statistics::getInMsgs)
            .counter("messages.out", Statistics::getOutMsgs)
            .counter("messages.dropped", Statistics::getDroppedCount)
            .counter("bytes.in", Statistics::getInBytes)
            .counter("bytes.out", Statistics::getOutBytes)
            .counter("reconnects", Statistics::getReconnects);
  }

  @Bean
  @ConditionalOnBean(EmbeddedServer.class)
  MeterBinder natriumServerMetrics(EmbeddedServer embedded) {
    return registry -> {
      new Meters<>(registry, "natrium.", embedded.server(), NatsServer::statistics)
          .gauge("connections", ServerStatistics::connections)
          .gauge("subscriptions", ServerStatistics::subscriptions)
          .counter("messages.in", ServerStatistics::messagesIn)
          .counter("messages.out", ServerStatistics::messagesOut)
          .counter("bytes.in", ServerStatistics::bytesIn)
          .counter("bytes.out", ServerStatistics::bytesOut)
          .counter("slow.consumers", ServerStatistics::slowConsumers);
      var jetStream =
          new Meters<>(registry, "natrium.jetstream.", embedded, server -> server.document("JSZ"));
      for (String field : List.of("streams", "consumers", "messages", "bytes")) {
        jetStream.gauge(field, jsz -> jsz.map(totals -> totals.number(field)).orElse(0L));
      }
    };
  }

  /** Registers the meters of one source. */
  private record Meters<S, T>(
      MeterRegistry registry, String prefix, S source, Function<S, T> snapshot) {

    Meters<S, T> counter(String name, ToDoubleFunction<T> value) {
      FunctionCounter.builder(prefix + name, source, read(value)).register(registry);
      return this;
    }

    Meters<S, T> gauge(String name, ToDoubleFunction<T> value) {
      Gauge.builder(prefix + name, source, read(value)).register(registry);
      return this;
    }

    private ToDoubleFunction<S> read(ToDoubleFunction<T> value) {
      return from -> value.applyAsDouble(snapshot.apply(from));
    }
  }
}
