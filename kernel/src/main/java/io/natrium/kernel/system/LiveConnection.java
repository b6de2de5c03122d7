package io.natrium.kernel.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.kernel.session.Session;
import io.natrium.kernel.session.SessionEnvironment;
import io.natrium.kernel.session.Snapshots;
import io.natrium.shared.system.AccountView;
import io.natrium.shared.system.ConnectionSnapshot;
import io.natrium.shared.system.ConnectionView;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.session.CloseReason;
import io.natrium.spi.transport.TlsInfo;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** A session as the SPI shows it. Thread: any, but for {@link #systemHasInterest}. */
record LiveConnection(SessionEnvironment environment, Session session) implements ConnectionView {

  static List<ConnectionView> of(SessionEnvironment environment, Collection<Session> sessions) {
    return sessions.stream()
        .<ConnectionView>map(one -> new LiveConnection(environment, one))
        .toList();
  }

  @Override
  public long id() {
    return session.id();
  }

  @Override
  public boolean isLeafNode() {
    return session.isLeafNode();
  }

  @Override
  public Optional<AccountView> account() {
    return Optional.ofNullable(session.account()).map(in -> new LiveAccount(environment, in));
  }

  @Override
  public ConnectionSnapshot snapshot() {
    return Snapshots.of(session);
  }

  @Override
  public ConnectionSnapshot.Counts counts() {
    return Snapshots.counts(session);
  }

  @Override
  public long pending() {
    return session.outbound().pendingLately();
  }

  @Override
  public int subscriptions() {
    return session.subscriptionCount();
  }

  @Override
  public Grant grant() {
    return session.authorization().grant();
  }

  @Override
  public List<X509Certificate> certificates() {
    return session.authorization().tls().map(TlsInfo::peerCertificates).orElse(List.of());
  }

  @Override
  public boolean systemHasInterest(String subject) {
    return session.isHeard(environment.accounts().system(), subject.getBytes(UTF_8));
  }

  @Override
  public void kick() {
    session.close(CloseReason.KICKED);
  }

  @Override
  public void tellLameDuck() {
    session.tellLeaving();
  }
}
