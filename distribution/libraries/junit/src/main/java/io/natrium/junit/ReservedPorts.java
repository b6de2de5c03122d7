package io.natrium.junit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/**
 * Ports for a test that must know one before its server listens, or that restarts a server.
 *
 * <p>The system may give a port that was only opened and closed to the next socket of any process.
 * A port of this class has a connection in TIME_WAIT. For that time, a minute on Linux, only a
 * listener that names the port gets it.
 */
public final class ReservedPorts {

  private ReservedPorts() {}

  /**
   * Reserves an ephemeral port of the loopback interface. Any thread; blocks for one connection.
   *
   * @throws UncheckedIOException if the system has no port left
   */
  public static int next() {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (ServerSocket listener = new ServerSocket(0, 0, loopback);
        Socket client = new Socket(loopback, listener.getLocalPort())) {
      listener.accept().close(); // the side that closes first stays in TIME_WAIT
      return client.getPort();
    } catch (IOException failure) {
      throw new UncheckedIOException("no port for the server of the test", failure);
    }
  }
}
