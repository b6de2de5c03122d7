package com.example.bridge;

import io.natrium.spi.config.HostPort;
import io.natrium.spi.transport.DialSpec;
import io.natrium.spi.transport.TransportProvider;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Dials an address whenever its server is not linked. Owner: the timer that runs it. */
final class Redial implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(Redial.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final TransportProvider tcp;
  private final Mesh mesh;
  private final HostPort address;

  /** Completes when the last attempt has ended, with the id of the server if that has answered. */
  private CompletableFuture<String> last = CompletableFuture.completedFuture("");

  Redial(TransportProvider tcp, Mesh mesh, HostPort address) {
    this.tcp = tcp;
    this.mesh = mesh;
    this.address = address;
  }

  @Override
  public void run() {
    if (last.isDone() && !mesh.reaches(last.join())) {
      Link link = new Link(mesh, true);
      last =
          tcp.dial(new DialSpec(address.host(), address.port(), TIMEOUT), link)
              .thenCompose(channel -> link.ended())
              .exceptionally(
                  failure -> {
                    LOG.debug("The bridge cannot reach {}", address, failure);
                    return "";
                  })
              .toCompletableFuture();
    }
  }
}
