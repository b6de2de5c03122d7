package io.natrium.junit;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * What lies between the servers of a test: a relay for each pair, which can be cut or hold back
 * what comes. Threads: one for each relay and for each direction of a connection, all daemons.
 */
final class RouteNetwork implements AutoCloseable {

  private static final int PIECE = 1 << 14;

  private final int[] ports;
  private final List<Relay> relays = new ArrayList<>();
  private final Set<Integer> cut = ConcurrentHashMap.newKeySet();
  private final Set<Integer> frozen = ConcurrentHashMap.newKeySet();

  RouteNetwork(int size) {
    ports = IntStream.generate(ReservedPorts::next).limit(size).toArray();
    try {
      for (int from = 0; from < size; from++) {
        for (int to = 0; to < from; to++) {
          relays.add(new Relay(from, to));
        }
      }
    } catch (IOException failure) {
      throw new UncheckedIOException("no ports for the routes of the test", failure);
    }
  }

  /** Where a server listens for the others. */
  int port(int server) {
    return ports[server];
  }

  /** The URLs by which a server reaches those before it, in quotes. */
  List<String> routesOf(int server) {
    return relays.stream()
        .filter(relay -> relay.from == server)
        .map(relay -> "\"nats-route://127.0.0.1:" + relay.listener.getLocalPort() + '"')
        .toList();
  }

  boolean reaches(int server) {
    return !cut.contains(server) && !frozen.contains(server);
  }

  void cut(int server) {
    cut.add(server);
    relays.stream().filter(relay -> relay.touches(server)).forEach(Relay::closeAll);
  }

  void freeze(int server) {
    frozen.add(server);
  }

  /** What was frozen is closed, since its bytes are lost. */
  void heal() {
    Set<Integer> were = Set.copyOf(frozen);
    frozen.clear();
    cut.clear();
    were.forEach(
        server -> relays.stream().filter(relay -> relay.touches(server)).forEach(Relay::closeAll));
  }

  @Override
  public void close() {
    relays.forEach(Relay::close);
  }

  private static void daemon(String name, Runnable task) {
    Thread thread = new Thread(task, "natrium-test-" + name);
    thread.setDaemon(true);
    thread.start();
  }

  /** The way from one server to another. */
  private final class Relay {
    private final int from;
    private final int to;
    private final ServerSocket listener;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();

    Relay(int from, int to) throws IOException {
      this.from = from;
      this.to = to;
      this.listener = new ServerSocket(0, 16, InetAddress.getLoopbackAddress());
      daemon("relay", this::accept);
    }

    boolean touches(int server) {
      return from == server || to == server;
    }

    private boolean isIn(Set<Integer> servers) {
      return servers.contains(from) || servers.contains(to);
    }

    private void accept() {
      while (!listener.isClosed()) {
        try {
          connect(listener.accept());
        } catch (IOException closed) {
          continue; // or the other server is not there, which its peer notices
        }
      }
    }

    private void connect(Socket near) throws IOException {
      Socket far = new Socket();
      open.add(near);
      open.add(far);
      try {
        if (isIn(cut)) {
          throw new IOException("cut");
        }
        near.setTcpNoDelay(true);
        far.setTcpNoDelay(true);
        far.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), ports[to]));
      } catch (IOException failure) {
        close(near, far);
        throw failure;
      }
      daemon("there", () -> pass(near, far));
      daemon("back", () -> pass(far, near));
    }

    private void pass(Socket in, Socket out) {
      byte[] piece = new byte[PIECE];
      try (InputStream source = in.getInputStream();
          OutputStream target = out.getOutputStream()) {
        int count = source.read(piece);
        while (count >= 0) {
          if (!isIn(frozen)) {
            target.write(piece, 0, count);
          }
          count = source.read(piece);
        }
      } catch (IOException ended) {
        // Both sides are closed below.
      } finally {
        close(in, out);
      }
    }

    private void close(Socket... sockets) {
      for (Socket socket : sockets) {
        open.remove(socket);
        try {
          socket.close();
        } catch (IOException failure) {
          throw new UncheckedIOException(failure);
        }
      }
    }

    void closeAll() {
      close(open.toArray(new Socket[0]));
    }

    void close() {
      try {
        listener.close();
      } catch (IOException failure) {
        throw new UncheckedIOException(failure);
      }
      closeAll();
    }
  }
}
