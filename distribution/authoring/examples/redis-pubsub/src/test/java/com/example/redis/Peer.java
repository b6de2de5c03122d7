package com.example.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;

/** A client for what libraries hide: pipelines, exact answers and closes. Thread: the test's. */
final class Peer implements AutoCloseable {

  private final Socket socket;
  private final BufferedReader answers;

  Peer(URI url) throws IOException {
    socket = new Socket(url.getHost(), url.getPort());
    socket.setSoTimeout(30_000);
    answers = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
  }

  /** Sends commands in one write. Spaces separate their words. */
  void send(String... commands) throws IOException {
    StringBuilder text = new StringBuilder();
    for (String command : commands) {
      String[] words = command.split(" ");
      text.append('*').append(words.length).append("\r\n");
      for (String word : words) {
        text.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
      }
    }
    socket.getOutputStream().write(text.toString().getBytes(UTF_8));
  }

  /** The next answer, without lengths; null once the server has closed the connection. */
  String read() throws IOException {
    String line = answers.readLine();
    if (line == null || !line.startsWith("*")) {
      return line != null && line.matches("[$][0-9]+") ? answers.readLine() : line;
    }
    List<String> elements = new ArrayList<>();
    while (elements.size() < Integer.parseInt(line.substring(1))) {
      elements.add(read());
    }
    return String.join(" ", elements);
  }

  /** Closes the client's side, and gives the remaining answers. */
  List<String> finish() throws IOException {
    socket.shutdownOutput();
    List<String> all = new ArrayList<>();
    for (String answer = read(); answer != null; answer = read()) {
      all.add(answer);
    }
    return all;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
