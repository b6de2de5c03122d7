package io.natrium.spring;

import io.natrium.testcontainers.NatriumContainer;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionDetailsFactory;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionSource;

/** Connects the application to a {@link NatriumContainer} with {@code @ServiceConnection}. */
final class ContainerDetailsFactory
    extends ContainerConnectionDetailsFactory<NatriumContainer, NatsConnectionDetails> {

  @Override
  protected NatsConnectionDetails getContainerConnectionDetails(
      ContainerConnectionSource<NatriumContainer> source) {
    return new Details(source);
  }

  private static final class Details extends ContainerConnectionDetails<NatriumContainer>
      implements NatsConnectionDetails {

    Details(ContainerConnectionSource<NatriumContainer> source) {
      super(source);
    }

    @Override
    public String getUrl() {
      return getContainer().getNatsUrl();
    }

    @Override
    public String getUsername() {
      return getContainer().getUsername();
    }

    @Override
    public String getPassword() {
      return getContainer().getPassword();
    }
  }
}
