package io.natrium.shared.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** An HTTP proxy that leads every request to one port on loopback, whatever host it names. */
final class TestProxy implements Closeable {
  /** The head of each request. */
  final List<String> heads = new CopyOnWriteArrayList<>();

  private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final int target;
  private final String login;

  /** Demands {@code login} unless it is empty. */
  TestProxy(int target, String login) throws IOException {
    this.target = target;
    this.login = login;
    threads.submit(
        () -> {
          while (true) {
            Socket client = listener.accept();
            threads.submit(() -> serve(client));
          }
        });
  }

  int port() {
    return listener.getLocalPort();
  }

  private long serve(Socket client) throws IOException {
    try (client) {
      DataInputStream in = new DataInputStream(client.getInputStream());
      StringBuilder read = new StringBuilder();
      while (read.indexOf("\r\n\r\n") < 0) {
        read.append((char) in.readUnsignedByte());
      }
      String head = read.toString();
      heads.add(head);
      if (!login.isEmpty() && !head.contains(WebRequest.basic(login))) {
        write(client, "HTTP/1.0 407 No\r\nProxy-Authenticate: Basic realm=\"test\"\r\n\r\n");
        return 0;
      }
      try (Socket server = new Socket(InetAddress.getLoopbackAddress(), target)) {
        if (head.startsWith("CONNECT")) {
          write(client, "HTTP/1.1 200 OK\r\n\r\n");
        } else {
          write(server, head);
        }
        threads.submit(() -> server.getInputStream().transferTo(client.getOutputStream()));
        return in.transferTo(server.getOutputStream());
      }
    }
  }

  private static void write(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(UTF_8));
  }

  @Override
  public void close() throws IOException {
    listener.close();
    threads.shutdownNow();
  }
}
