package io.natrium.spring;

import io.nats.client.Connection;
import java.util.Map;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;

/** Adds the health of the connection, {@code nats}, and of the embedded server, {@code natrium}. */
@AutoConfiguration(after = NatriumAutoConfiguration.class)
@ConditionalOnClass(HealthIndicator.class)
public final class NatriumHealthAutoConfiguration {

  @Bean
  @ConditionalOnSingleCandidate(Connection.class)
  @ConditionalOnMissingBean(name = "natsHealthIndicator")
  @ConditionalOnEnabledHealthIndicator("nats")
  HealthIndicator natsHealthIndicator(Connection connection) {
    return () -> {
      Connection.Status status = connection.getStatus();
      return status == Connection.Status.CONNECTED
          ? Health.up().withDetail("server", connection.getServerInfo().getServerName()).build()
          : Health.down().withDetail("connection", status).build();
    };
  }

  @Bean
  @ConditionalOnBean(EmbeddedServer.class)
  @ConditionalOnEnabledHealthIndicator("natrium")
  HealthIndicator natriumHealthIndicator(EmbeddedServer embedded) {
    return () -> {
      Map<String, Object> problems = embedded.problems();
      return (problems.isEmpty() ? Health.up() : Health.down()).withDetails(problems).build();
    };
  }
}
