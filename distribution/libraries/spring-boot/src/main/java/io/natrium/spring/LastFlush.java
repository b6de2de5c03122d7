package io.natrium.spring;

import io.nats.client.Connection;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;

/** Flushes a connection before Spring closes it. The client drops what it has not sent by then. */
final class LastFlush implements DestructionAwareBeanPostProcessor {
  private static final Logger LOG = LoggerFactory.getLogger(LastFlush.class);

  @Override
  public boolean requiresDestruction(Object bean) {
    return bean instanceof Connection;
  }

  @Override
  public void postProcessBeforeDestruction(Object bean, String name) {
    if (bean instanceof Connection nats && nats.getStatus() == Connection.Status.CONNECTED) {
      try {
        nats.flush(nats.getOptions().getConnectionTimeout());
      } catch (TimeoutException e) {
        LOG.warn("The last messages of {} may be lost: the server does not answer", name);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
