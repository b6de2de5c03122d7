import java.io.BufferedOutputStream;
import java.io.PrintStream;
import java.util.zip.CRC32;
import net.openhft.chronicle.queue.ChronicleQueue;
import net.openhft.chronicle.queue.ExcerptTailer;
import net.openhft.chronicle.wire.DocumentContext;
import net.openhft.chronicle.wire.Wire;

/**
 * Follows the queues of streams with plain Chronicle Queue until it is killed. For each document it
 * prints the number of its argument, its type, its first and last sequence, and the CRC of its
 * payload.
 */
public final class Tailer {
  private Tailer() {}

  public static void main(String[] directories) throws InterruptedException {
    PrintStream out = new PrintStream(new BufferedOutputStream(System.out));
    System.setOut(System.err); // the library greets there
    // The installation has the library without what these two need.
    System.setProperty("chronicle.disk.monitor.disable", "true");
    System.setProperty("chronicle.analytics.disable", "true");
    ExcerptTailer[] tailers = new ExcerptTailer[directories.length];
    for (int i = 0; i < tailers.length; i++) {
      tailers[i] = ChronicleQueue.singleBuilder(directories[i]).build().createTailer();
    }
    while (true) {
      for (int i = 0; i < tailers.length; i++) {
        for (String line = next(tailers[i]); !line.isEmpty(); line = next(tailers[i])) {
          out.println(i + " " + line);
        }
      }
      out.flush();
      Thread.sleep(10);
    }
  }

  private static String next(ExcerptTailer tailer) {
    try (DocumentContext document = tailer.readingDocument()) {
      return document.isPresent() ? describe(document.wire()) : "";
    }
  }

  private static String describe(Wire fields) {
    String type = fields.read("type").text();
    if (!type.equals("message")) {
      return type + " " + fields.read("first").int64() + " " + fields.read("last").int64() + " 0";
    }
    long sequence = fields.read("sequence").int64();
    CRC32 crc = new CRC32();
    crc.update(fields.read("payload").bytes());
    return type + " " + sequence + " " + sequence + " " + crc.getValue();
  }
}
