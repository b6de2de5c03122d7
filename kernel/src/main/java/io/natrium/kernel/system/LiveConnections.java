package io.natrium.kernel.system;

import io.natrium.kernel.session.SessionEnvironment;
import io.natrium.shared.system.ConnectionSnapshot;
import io.natrium.shared.system.ConnectionTable;
import io.natrium.shared.system.ConnectionView;
import java.util.List;
import java.util.Optional;

/** The connections as the SPI shows them. Thread: any. */
public record LiveConnections(SessionEnvironment environment) implements ConnectionTable {

  @Override
  public List<ConnectionView> open() {
    return LiveConnection.of(environment, environment.connections().all());
  }

  @Override
  public List<ConnectionView> leafNodes() {
    return LiveConnection.of(environment, environment.connections().leafNodes());
  }

  @Override
  public List<ConnectionSnapshot> closed() {
    return environment.connections().closed().all();
  }

  @Override
  public Optional<ConnectionView> byId(long id) {
    return environment.connections().byId(id).map(one -> new LiveConnection(environment, one));
  }

  @Override
  public int count() {
    return environment.connections().count();
  }

  @Override
  public long total() {
    return environment.connections().total();
  }

  @Override
  public long slowConsumers() {
    return environment.connections().slowConsumers();
  }

  @Override
  public long staleConnections() {
    return environment.connections().staleConnections();
  }
}
