package io.natrium.jetstream.repair;

import io.natrium.shared.log.Record;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.Message;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A file with a line of JSON for each message that cannot return to its stream. Blocks; belongs to
 * one thread.
 */
final class Export implements AutoCloseable {

  private final Path folder;
  private @Nullable Path path;
  private @Nullable OutputStream file;
  private long count;

  Export(Path folder) {
    this.folder = folder;
  }

  /** Empty until it has a message. */
  Optional<Path> path() {
    return Optional.ofNullable(path);
  }

  long count() {
    return count;
  }

  void add(StoredStream stream, Record record) throws IOException {
    if (file == null) {
      path = Files.createTempFile(folder, "export-", ".jsonl"); // which only its owner may read
      file =
          new BufferedOutputStream(
              Files.newOutputStream(path, StandardOpenOption.WRITE, StandardOpenOption.DSYNC),
              1 << 20);
    }
    Message message = record.message();
    Base64.Encoder base64 = Base64.getEncoder();
    JsonOut line = new JsonOut().beginObject().optional("stream_number", stream.number);
    stream
        .known()
        .ifPresent(
            state ->
                line.optional("account", state.account())
                    .optional("stream", state.config().name()));
    line.name("subject").value(message.subject()).name("seq").value(record.sequence());
    line.name("time").value(Instant.ofEpochSecond(0, record.time()).toString());
    if (message.headerLength() > 0) {
      int at = message.headerOffset();
      line.name("hdrs")
          .value(
              base64.encodeToString(
                  Arrays.copyOfRange(message.buffer(), at, at + message.headerLength())));
    }
    file.write(
        line.name("data").value(base64.encodeToString(message.payload())).endObject().bytes());
    file.write('\n');
    count++;
  }

  @Override
  public void close() throws IOException {
    if (file != null) {
      file.close();
    }
  }
}
