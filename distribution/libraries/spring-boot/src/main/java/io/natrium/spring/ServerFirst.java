package io.natrium.spring;

import io.nats.client.Connection;
import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.StringUtils;

/**
 * Starts the embedded server before the application's beans, so that it is also closed after them.
 * Thread: that of the application context.
 */
final class ServerFirst
    implements BeanFactoryPostProcessor, BeanFactoryInitializer<ListableBeanFactory> {

  static final String BEAN = "natriumEmbeddedServer";

  /** A web server makes its filters, and a connection that they need, before all other beans. */
  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
    for (String name : beans.getBeanNamesForType(Connection.class, true, false)) {
      if (beans.containsBeanDefinition(name) && !hasCustomizer(beans)) {
        BeanDefinition connection = beans.getBeanDefinition(name);
        connection.setDependsOn(StringUtils.addStringToArray(connection.getDependsOn(), BEAN));
      }
    }
  }

  /** A customizer may itself need a connection to another server, which would be a cycle. */
  private static boolean hasCustomizer(ListableBeanFactory beans) {
    return beans.getBeanNamesForType(NatsServerCustomizer.class, true, false).length > 0;
  }

  @Override
  public void initialize(ListableBeanFactory beans) {
    beans.getBean(BEAN);
  }
}
