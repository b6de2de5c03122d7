package io.natrium.spring;

import io.nats.client.Connection;
import java.util.Map;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;

/** The same as {@link NatriumHealthAutoConfiguration} for Spring Boot 3, which has other types. */
@AutoConfiguration(after = NatriumAutoConfiguration.class)
@ConditionalOnClass(HealthIndicator.class)
public final class NatriumBoot3HealthAutoConfiguration {

  @Bean
  @ConditionalOnSingleCandidate(Connection.class)
  @ConditionalOnMissingBean(name = "natsHealthIndicator")
  @ConditionalOnExpression(
      "${management.health.nats.enabled:${management.health.defaults.enabled:true}}")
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
  @ConditionalOnExpression(
      "${management.health.natrium.enabled:${management.health.defaults.enabled:true}}")
  HealthIndicator natriumHealthIndicator(EmbeddedServer embedded) {
    return () -> {
      Map<String, Object> problems = embedded.problems();
      return (problems.isEmpty() ? Health.up() : Health.down()).withDetails(problems).build();
    };
  }
}
