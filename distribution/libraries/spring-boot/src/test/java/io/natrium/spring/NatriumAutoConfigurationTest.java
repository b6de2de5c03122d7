package io.natrium.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.natrium.kernel.NatsServer;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.monitor.HealthCheck;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.testcontainers.NatriumContainer;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.nats.client.api.KeyValueConfiguration;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.boot.testcontainers.service.connection.ServiceConnectionAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

@Tag("slow")
class NatriumAutoConfigurationTest {
  private static final KeyValueConfiguration COLORS =
      KeyValueConfiguration.builder().name("colors").build();

  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withBean(
              NatsOptionsCustomizer.class,
              () -> options -> options.connectionTimeout(Duration.ofSeconds(30)))
          .withConfiguration(
              AutoConfigurations.of(
                  NatriumAutoConfiguration.class,
                  NatriumHealthAutoConfiguration.class,
                  NatriumMetricsAutoConfiguration.class));

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void shouldDeleteATemporaryStore(CapturedOutput log) {
    List<Path> stores = new ArrayList<>();
    application.run(
        context -> {
          context.getBean(Connection.class).keyValueManagement().create(COLORS);
          JsonObject jsz = context.getBean(EmbeddedServer.class).document("JSZ").orElseThrow();
          stores.add(Path.of(jsz.object("config").text("store_dir")));
          assertThat(stores.get(0)).isNotEmptyDirectory();
        });
    assertThat(stores.get(0)).doesNotExist();
    assertThat(log).contains("The store of a test's server is temporary");
  }

  /** Sets the URL once the conditions are evaluated, as after ahead-of-time processing. */
  private record LateUrl(String url) implements BeanDefinitionRegistryPostProcessor, Ordered {
    @Override
    public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry beans) {
      assertThat(beans.containsBeanDefinition(ServerFirst.BEAN)).isTrue();
      ((BeanFactory) beans)
          .getBean(ConfigurableEnvironment.class)
          .getPropertySources()
          .addFirst(new MapPropertySource("late", Map.of("natrium.url", url)));
    }

    @Override
    public int getOrder() {
      return 0;
    }
  }

  @Test
  void shouldUseAUrlThatIsGivenAfterTheConditions() {
    application.run(
        production -> {
          String url = production.getBean(NatsConnectionDetails.class).getUrl();
          application
              .withBean(LateUrl.class, () -> new LateUrl(url))
              .run(
                  context -> {
                    assertThat(context).doesNotHaveBean(EmbeddedServer.class);
                    assertThat(context).doesNotHaveBean(NatsServer.class);
                    assertThat(context.getBean(Connection.class).getConnectedUrl()).isEqualTo(url);
                    assertThat(context.getEnvironment().getProperty("natrium.server.url")).isNull();
                  });
        });
  }

  private ApplicationContextRunner withVariables(Map<String, Object> variables) {
    String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
    return application.withInitializer(
        context ->
            context
                .getEnvironment()
                .getPropertySources()
                .replace(name, new SystemEnvironmentPropertySource(name, variables)));
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void shouldStartAndWarnBesideUnknownVariables(CapturedOutput log) {
    withVariables(
            Map.of(
                "NATRIUM_URLS",
                "nats://127.0.0.1:1",
                "NATRIUM_ENV",
                "test",
                "NATRIUM_SERVER_JETSTREAM",
                "false",
                "NATRIUM_CONNECTIONTIMEOUT",
                "30s",
                "NATRIUM_JAVA_OPTS",
                "",
                "NATRIUM_SERVICE_HOST",
                "127.0.0.1",
                "NATRIUM_PORT",
                "tcp://127.0.0.1:1"))
        .withSystemProperties("natrium.uri=nats://127.0.0.1:1", "natrium.docs=any")
        .run(context -> assertThat(context).hasSingleBean(NatsServer.class));
    assertThat(log).contains("unknown settings [NATRIUM_ENV, NATRIUM_URLS, natrium.uri]");
  }

  @Test
  void shouldStartAServerThatIsAskedForBesideAnyVariable() {
    withVariables(
            Map.of(
                "NATRIUM_OURS",
                "",
                "NATRIUM_SERVER_ENABLED",
                "true",
                "NATRIUM_SERVER_JETSTREAM",
                "false"))
        .run(context -> assertThat(context).hasSingleBean(NatsServer.class));
  }

  @Test
  void shouldKeepANamedStoreOverARestart(@TempDir Path store) {
    application
        .withPropertyValues("natrium.server.store-dir=" + store)
        .run(context -> context.getBean(Connection.class).keyValueManagement().create(COLORS))
        .run(
            context ->
                assertThat(context.getBean(Connection.class).keyValueManagement().getBucketNames())
                    .containsExactly("colors"));
  }

  @Test
  void shouldLogInToTheServerOfTheUrlAndStartNone(@TempDir Path folder) throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("server.conf"),
            "host: 127.0.0.1, port: -1, authorization { user: ann, password: secret, timeout: 30 }");
    ApplicationContextRunner ann =
        application.withPropertyValues("natrium.username=ann", "natrium.password=secret");
    ann.withPropertyValues("natrium.server.config-file=" + file)
        .run(
            first -> {
              String url = "natrium.url=" + first.getBean(NatsConnectionDetails.class).getUrl();
              ann.withPropertyValues(url)
                  .run(
                      second -> {
                        assertThat(second).doesNotHaveBean(NatsServer.class);
                        assertThat(first.getBean(NatsServer.class).connections()).isEqualTo(2);
                      });
            });
  }

  @Test
  void shouldSendTheLastMessagesBeforeItCloses() {
    int count = 3000;
    application.run(
        first -> {
          Connection receiver = first.getBean(Connection.class);
          Subscription last = receiver.subscribe("last");
          receiver.flush(Duration.ofSeconds(30));
          application
              .withPropertyValues("natrium.url=" + receiver.getConnectedUrl())
              .run(
                  second -> {
                    Connection sender = second.getBean(Connection.class);
                    byte[] payload = new byte[4096];
                    for (int i = 0; i < count; i++) {
                      sender.publish("last", payload);
                    }
                  });
          receiver.flush(Duration.ofSeconds(30));
          assertThat(last.getPendingMessageCount()).isEqualTo(count);
        });
  }

  /** An embedded server stands in for the container, so this needs no engine. */
  @Test
  void shouldLogInToTheContainerOfAServiceConnection() {
    application
        .withPropertyValues(
            "natrium.username=ann",
            "natrium.password=secret",
            "natrium.server.config=authorization { user: ann, password: secret, timeout: 30 }")
        .run(
            first ->
                application
                    .withConfiguration(
                        AutoConfigurations.of(ServiceConnectionAutoConfiguration.class))
                    .withBean(
                        URI.class,
                        () -> URI.create(first.getBean(NatsConnectionDetails.class).getUrl()))
                    .withUserConfiguration(StartedContainer.class)
                    .run(
                        second -> {
                          assertThat(second).doesNotHaveBean(NatsServer.class);
                          assertThat(first.getBean(NatsServer.class).connections()).isEqualTo(2);
                        }));
  }

  static class StartedContainer {
    @Bean
    @ServiceConnection
    NatriumContainer container(URI server) {
      return new NatriumContainer("natrium") {
        @Override
        public boolean isRunning() {
          return true;
        }

        @Override
        public String getNatsUrl() {
          return server.toString();
        }
      }.withUser("ann", "secret");
    }
  }

  @Test
  void shouldSayWhatIsWrongWithTheProperties() {
    assertRefused("set natrium.url", "natrium.server.enabled=false");
    assertRefused("natrium.urls", "natrium.urls=nats://127.0.0.1:1");
    assertRefused("natrium.url[0]", "natrium.url[0]=nats://127.0.0.1:1");
    assertRefused("natrium.url is empty", "natrium.url=");
    assertRefused("unknown field \"max_paylod\"", "natrium.server.config=max_paylod: 1");
    assertRefused(
        "store_dir",
        "natrium.server.config=jetstream { store_dir: a }",
        "natrium.server.store-dir=b");
    assertRefused("stands alone", "natrium.server.config-file=a", "natrium.server.store-dir=b");
  }

  @Test
  void shouldReportAProblemOfTheServerAndAClosedConnection() {
    ServerPlugin troubled =
        context ->
            context
                .monitoring()
                .health("disk", request -> Optional.of(new HealthCheck.Problem("is full")));
    application
        .withPropertyValues("natrium.server.jetstream=false")
        .withBean(NatsServerCustomizer.class, () -> server -> server.plugin("troubled", troubled))
        .run(
            context -> {
              assertThat(context.getBean("natriumHealthIndicator", HealthIndicator.class).health())
                  .isEqualTo(Health.down().withDetail("error", "disk: is full").build());
              HealthIndicator client =
                  context.getBean("natsHealthIndicator", HealthIndicator.class);
              assertThat(client.health().getStatus()).isEqualTo(Status.UP);
              context.getBean(Connection.class).close();
              assertThat(client.health().getStatus()).isEqualTo(Status.DOWN);
            });
  }

  @Test
  void shouldDoWithoutActuatorAndMicrometer() {
    application
        .withClassLoader(new FilteredClassLoader(HealthIndicator.class, MeterBinder.class))
        .run(
            context ->
                assertThat(context)
                    .hasSingleBean(Connection.class)
                    .doesNotHaveBean("natsHealthIndicator")
                    .doesNotHaveBean("natsClientMetrics"));
  }

  /** An application that has used NATS before, with a wrapper that connects by itself. */
  static class Shop {
    @Bean(destroyMethod = "close")
    AutoCloseable wrapper(@Value("${shop.nats}") String url) throws Exception {
      Connection nats =
          Nats.connect(
              Options.builder().server(url).connectionTimeout(Duration.ofSeconds(30)).build());
      return () -> {
        nats.flush(Duration.ofSeconds(30)); // fails if the server has closed first
        nats.close();
      };
    }

    @Bean
    @ConditionalOnProperty("shop.nats")
    Connection own(@Value("${shop.nats}") String url) throws Exception {
      return Nats.connect(
          Options.builder().server(url).connectionTimeout(Duration.ofSeconds(30)).build());
    }
  }

  @Test
  void shouldListenBeforeTheBeansOfTheApplication() {
    application
        .withInitializer(new ServerUrlProperty.Initializer())
        .withUserConfiguration(Shop.class)
        .withPropertyValues("shop.nats=${natrium.server.url}", "natrium.server.jetstream=false")
        .run(
            first -> {
              NatsServer server = first.getBean(NatsServer.class);
              assertThat(server.connections()).isEqualTo(2);
              application
                  .withUserConfiguration(Shop.class)
                  .withPropertyValues(
                      "shop.nats=" + server.ports().nats().get(0), "natrium.server.enabled=false")
                  .run(
                      second -> {
                        assertThat(second).doesNotHaveBean(NatsServer.class);
                        assertThat(server.connections()).isEqualTo(4);
                      });
            });
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void shouldIgnoreNoSettingInSilence(CapturedOutput log) {
    application
        .withPropertyValues(
            "natrium.server.config=port: -1, host: 0.0.0.0, log_file: target/unused.log")
        .run(
            context ->
                assertThat(context.getBean(NatsServer.class).options().listener().host())
                    .isEqualTo("127.0.0.1"));
    assertThat(log)
        .contains("override \"host\"", "ignores log_file")
        .doesNotContain("override \"port\"");
  }

  @Test
  void shouldKeepAFileWithoutAHostOnLoopbackInATest(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("nats.conf"), "port: -1");
    application
        .withPropertyValues("natrium.server.config-file=" + file)
        .run(
            context ->
                assertThat(context.getBean(NatsServer.class).options().listener().host())
                    .isEqualTo("127.0.0.1"));
  }

  @Test
  void shouldReportItsHealthToSpringBoot3() {
    new ApplicationContextRunner()
        .withConfiguration(
            AutoConfigurations.of(
                NatriumAutoConfiguration.class, NatriumBoot3HealthAutoConfiguration.class))
        .withPropertyValues(
            "natrium.connection-timeout=30s", "management.health.nats.enabled=false")
        .run(
            context ->
                assertThat(
                        context
                            .getBean(org.springframework.boot.actuate.health.HealthIndicator.class)
                            .health()
                            .getStatus()
                            .getCode())
                    .isEqualTo("UP"));
  }

  private void assertRefused(String reason, String... properties) {
    application
        .withPropertyValues(properties)
        .run(context -> assertThat(context).getFailure().hasStackTraceContaining(reason));
  }
}
