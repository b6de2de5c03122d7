package io.natrium.spring;

import java.util.List;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Replaces the embedded server's beans if {@code natrium.url} is given only at run time.
 * Ahead-of-time processing has evaluated their conditions during the build. Thread: that of the
 * application context.
 */
final class RuntimeUrlPostProcessor implements BeanDefinitionRegistryPostProcessor {

  private static final List<String> OF_EMBEDDED_SERVER =
      List.of(
          ServerFirst.BEAN,
          "natriumServerFirst",
          "natsServer",
          "natriumHealthIndicator",
          "natriumServerMetrics");

  private final ConfigurableEnvironment environment;

  RuntimeUrlPostProcessor(ConfigurableEnvironment environment) {
    this.environment = environment;
  }

  @Override
  public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry beans) {
    String url = environment.getProperty("natrium.url");
    if (url == null) {
      return;
    }
    OF_EMBEDDED_SERVER.stream()
        .filter(beans::containsBeanDefinition)
        .forEach(beans::removeBeanDefinition);
    for (String name : beans.getBeanDefinitionNames()) {
      BeanDefinition bean = beans.getBeanDefinition(name);
      String[] needed = bean.getDependsOn();
      if (needed != null) {
        bean.setDependsOn(
            Stream.of(needed).filter(it -> !it.equals(ServerFirst.BEAN)).toArray(String[]::new));
      }
    }
    ServerUrlProperty.of(environment).withdraw();
    beans.registerBeanDefinition(
        "natsConnectionDetails",
        new RootBeanDefinition(
            NatsConnectionDetails.class, () -> NatriumAutoConfiguration.detailsOf(url)));
  }
}
