package com.example.extraport;

import io.natrium.junit.contract.TransportContract;
import io.natrium.spi.transport.DialSpec;
import io.natrium.spi.transport.ListenSpec;
import io.natrium.spi.transport.Listener;
import io.natrium.spi.transport.TransportProvider;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

class PortTransportTest extends TransportContract {

  private PortTransport transport;

  @BeforeEach
  void open() throws IOException {
    transport = new PortTransport(Thread::new);
  }

  @AfterEach
  void close() {
    transport.close();
  }

  @Override
  protected TransportProvider transport() {
    return transport;
  }

  @Override
  protected ListenSpec listenSpec() {
    return new ListenSpec("127.0.0.1", 0, Optional.empty());
  }

  @Override
  protected DialSpec dialSpec(Listener listener) {
    int port = ((InetSocketAddress) listener.boundAddress()).getPort();
    return new DialSpec("127.0.0.1", port, Duration.ofSeconds(10));
  }
}
