package io.natrium.chronicle;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import net.openhft.chronicle.queue.ChronicleQueue;
import net.openhft.chronicle.queue.ExcerptTailer;
import net.openhft.chronicle.wire.DocumentContext;
import net.openhft.chronicle.wire.Wire;

/** Reads the queue of a stream with the library's defaults, as a user's program does. */
final class PlainTailer implements AutoCloseable {
  private final ChronicleQueue queue;
  private final ExcerptTailer tailer;

  PlainTailer(Path directory) {
    Library.queue(directory); // its properties must be set before the library loads
    queue = ChronicleQueue.singleBuilder(directory).build();
    tailer = queue.createTailer();
  }

  static List<String> all(Path directory) {
    try (PlainTailer tailer = new PlainTailer(directory)) {
      return tailer.more();
    }
  }

  /** The documents that have come since the last call, each as a line. */
  List<String> more() {
    List<String> lines = new ArrayList<>();
    while (true) {
      try (DocumentContext document = tailer.readingDocument()) {
        if (!document.isPresent()) {
          return lines;
        }
        lines.add(line(document.wire()));
      }
    }
  }

  private static String line(Wire fields) {
    String type = fields.read("type").text();
    return switch (type) {
      case "message" ->
          fields.read("sequence").int64()
              + " "
              + fields.read("subject").text()
              + " "
              + new String(fields.read("headers").bytes(), UTF_8)
              + new String(fields.read("payload").bytes(), UTF_8).trim();
      case "dropped" ->
          "dropped " + fields.read("first").int64() + "-" + fields.read("last").int64();
      default -> type;
    };
  }

  @Override
  public void close() {
    queue.close();
  }
}
