package io.natrium.tools.migrate;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** An address of a side that lets a test act before each request of the command. */
final class Relay implements AutoCloseable {
  private final ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  private final Side side;
  private final Predicate<String> passes;
  private final UnaryOperator<String> answers;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /** Serves one connection, until the test says false about the subject of a request. */
  Relay(Side side, Predicate<String> passes) throws IOException {
    this(side, passes, UnaryOperator.identity());
  }

  /** Also changes the side's INFO, and the payloads of its messages that have no headers. */
  Relay(Side side, Predicate<String> passes, UnaryOperator<String> answers) throws IOException {
    this.answers = answers;
    this.side = side;
    this.passes = passes;
    new Thread(this::serve).start();
  }

  String address() {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  private void serve() {
    try (Socket near = listener.accept();
        Socket far = new Socket(listener.getInetAddress(), side.port())) {
      listener.close();
      near.setTcpNoDelay(true);
      far.setTcpNoDelay(true);
      new Thread(() -> answer(far, near)).start();
      InputStream in = new BufferedInputStream(near.getInputStream());
      for (String line = line(in); !line.isEmpty(); line = line(in)) {
        String[] words = line.trim().split(" ", -1);
        boolean isPublish = words[0].endsWith("PUB");
        if (isPublish && !passes.test(words[1])) {
          break;
        }
        int size = isPublish ? Integer.parseInt(words[words.length - 1]) + 2 : 0;
        far.getOutputStream().write(line.getBytes(ISO_8859_1));
        far.getOutputStream().write(in.readNBytes(size));
      }
      ended.complete(null);
    } catch (IOException closedByCommand) {
      ended.complete(null);
    } catch (RuntimeException | AssertionError e) {
      ended.completeExceptionally(e);
    }
  }

  private void answer(Socket far, Socket near) {
    try {
      InputStream in = new BufferedInputStream(far.getInputStream());
      for (String line = line(in); !line.isEmpty(); line = line(in)) {
        near.getOutputStream().write(changed(line, in).getBytes(ISO_8859_1));
      }
    } catch (IOException closed) {
      // The other direction ends the relay.
    }
  }

  private String changed(String line, InputStream in) throws IOException {
    if (!line.matches("(?s)H?MSG .*")) {
      return answers.apply(line);
    }
    int size = line.lastIndexOf(' ') + 1;
    int length = Integer.parseInt(line.substring(size).trim());
    String payload = new String(in.readNBytes(length), ISO_8859_1);
    in.skipNBytes(2);
    payload = line.startsWith("H") ? payload : answers.apply(payload);
    return line.substring(0, size) + payload.length() + "\r\n" + payload + "\r\n";
  }

  private static String line(InputStream in) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int next = in.read(); next >= 0; next = in.read()) {
      line.write(next);
      if (next == '\n') {
        return line.toString(ISO_8859_1);
      }
    }
    return "";
  }

  /** Throws what the test has thrown. */
  @Override
  public void close() throws IOException {
    listener.close();
    ended.join();
  }
}
