package io.natrium.spring;

import io.natrium.kernel.NatsServer;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;

/**
 * Makes the {@link Connection}. It leads to the first of these: a {@link NatsConnectionDetails}
 * bean, {@code natrium.url}, an embedded server.
 */
@AutoConfiguration(
    afterName =
        "org.springframework.boot.testcontainers.service.connection.ServiceConnectionAutoConfiguration")
@EnableConfigurationProperties(NatriumProperties.class)
public final class NatriumAutoConfiguration {
  private static final Log LOG = LogFactory.getLog(NatriumAutoConfiguration.class);
  private static final int FOR_EVER = -1;
  private static final String NO_URL = "natrium.server.enabled is false: set natrium.url";

  @Bean
  static LastFlush natsLastFlush() {
    return new LastFlush();
  }

  @Bean
  @ConditionalOnMissingBean
  @ConditionalOnProperty("natrium.url")
  NatsConnectionDetails natsConnectionDetails(NatriumProperties properties) {
    return detailsOf(properties.url());
  }

  static NatsConnectionDetails detailsOf(String url) {
    Assert.hasText(url, "natrium.url is empty: name a server, or remove the property");
    return () -> url;
  }

  @Bean(ServerFirst.BEAN)
  @ConditionalOnMissingBean(NatsConnectionDetails.class)
  @ConditionalOnProperty(name = "natrium.server.enabled", matchIfMissing = true)
  EmbeddedServer natriumEmbeddedServer(
      NatriumProperties properties,
      ObjectProvider<NatsServerCustomizer> customizers,
      ConfigurableEnvironment environment,
      ListableBeanFactory beans) {
    Assert.state(properties.server().enabled(), NO_URL);
    if (!environment.containsProperty("natrium.server.enabled")) {
      List<String> unknown = UnknownSettings.in(environment);
      // They may be the application's own, so they cannot fail the start.
      if (!unknown.isEmpty()) {
        LOG.warn(
            "Starting an embedded server beside the unknown settings "
                + unknown
                + ": name a server with natrium.url (NATRIUM_URL), or set"
                + " natrium.server.enabled=true if an embedded one is meant");
      }
    }
    return new EmbeddedServer(
        properties.server(),
        applicationName(environment, beans),
        environment,
        customizers.orderedStream().toList());
  }

  /** Applications without a name must not share a store, so their main classes stand in. */
  private static String applicationName(
      ConfigurableEnvironment environment, ListableBeanFactory beans) {
    String name = environment.getProperty("spring.application.name", "");
    if (!name.isBlank()) {
      return name;
    }
    return Stream.of(beans.getBeanNamesForAnnotation(EnableAutoConfiguration.class))
        .flatMap(bean -> Stream.ofNullable(beans.getType(bean, false)))
        .map(type -> ClassUtils.getUserClass(type).getName())
        .findFirst()
        .orElse("application");
  }

  @Bean
  @ConditionalOnBean(EmbeddedServer.class)
  static ServerFirst natriumServerFirst(ConfigurableEnvironment environment) {
    ServerUrlProperty.of(environment);
    return new ServerFirst();
  }

  @Bean
  @ConditionalOnBean(EmbeddedServer.class)
  static RuntimeUrlPostProcessor natriumRuntimeUrl(ConfigurableEnvironment environment) {
    return new RuntimeUrlPostProcessor(environment);
  }

  /** Otherwise the application would try a port on which nothing listens. */
  @Bean
  @ConditionalOnMissingBean(EmbeddedServer.class)
  static BeanFactoryPostProcessor natriumWithoutServer(ConfigurableEnvironment environment) {
    return beans -> ServerUrlProperty.of(environment).withdraw();
  }

  /** {@link EmbeddedServer} closes it, after the connection. */
  @Bean(destroyMethod = "")
  @ConditionalOnBean(EmbeddedServer.class)
  NatsServer natsServer(EmbeddedServer embedded) {
    return embedded.server();
  }

  @Bean
  @ConditionalOnMissingBean
  Connection natsConnection(
      ObjectProvider<NatsConnectionDetails> server,
      NatriumProperties properties,
      ObjectProvider<NatsOptionsCustomizer> customizers,
      @Value("${spring.application.name:}") String application)
      throws IOException, InterruptedException {
    NatsConnectionDetails details = server.getIfAvailable();
    Assert.state(details != null, NO_URL);
    // A client that gives up leaves a closed bean, and only a restart replaces that.
    Options.Builder options =
        Options.builder()
            .server(details.getUrl())
            .connectionName(application)
            .connectionTimeout(properties.connectionTimeout())
            .maxReconnects(FOR_EVER);
    if (details.getUsername() != null) {
      options.userInfo(details.getUsername(), details.getPassword());
    } else if (properties.username() != null) {
      options.userInfo(properties.username(), properties.password());
    }
    customizers.orderedStream().forEach(customizer -> customizer.customize(options));
    return Nats.connect(options.build());
  }
}
