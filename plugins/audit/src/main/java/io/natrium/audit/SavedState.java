package io.natrium.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.plugin.Handover;
import io.natrium.spi.store.PrivateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a run of the plugin leaves for the next. It is in a file if the server has a directory, and
 * otherwise in memory, which lasts through a reload only. The form is a line of JSON for these
 * counts, and one for each record.
 *
 * @param time when the run has stopped
 */
record SavedState(
    long time, TrailWriter.Check check, long lost, long lastLoss, List<TrailRecord> records) {

  private static final Logger LOG = LoggerFactory.getLogger(SavedState.class);
  private static final String NAME = "audit-unsent-1.jsonl";

  /** Takes what was left, so that a later start after a crash finds nothing. */
  static Optional<SavedState> take(Handover memory, Optional<Path> folder) throws IOException {
    List<ByteBuffer> left = memory.exchange(NAME, List.of());
    if (!left.isEmpty()) {
      return read(UTF_8.decode(left.getFirst()).toString());
    }
    Optional<Path> file = folder.map(in -> in.resolve(NAME)).filter(Files::exists);
    if (file.isEmpty()) {
      return Optional.empty();
    }
    String text = new String(Files.readAllBytes(file.get()), UTF_8);
    Files.delete(file.get());
    return read(text);
  }

  private static Optional<SavedState> read(String text) {
    try {
      List<JsonObject> lines = text.lines().map(JsonObject::read).toList();
      JsonObject head = lines.getFirst();
      if (head.number("records", -1) != lines.size() - 1) {
        throw new IllegalArgumentException("it is cut short");
      }
      List<TrailRecord> records =
          lines.stream()
              .skip(1)
              .map(
                  line ->
                      new TrailRecord(
                          line.text("subject"),
                          line.text("id"),
                          line.number("time"),
                          line.text("body")))
              .toList();
      return Optional.of(
          new SavedState(
              head.number("time"),
              TrailWriter.Check.valueOf(head.text("check")),
              head.number("lost"),
              head.number("last_loss"),
              records));
    } catch (JsonException | IllegalArgumentException | NoSuchElementException damaged) {
      LOG.warn("The audit records that were saved in {} are damaged, and count as lost", NAME);
      return Optional.empty();
    }
  }

  /** Leaves it for the next start; gives whether it outlasts the process. */
  boolean leave(Handover memory, Optional<Path> folder) {
    StringBuilder text = new StringBuilder();
    append(
        text,
        Map.of(
            "time",
            time,
            "check",
            check.name(),
            "lost",
            lost,
            "last_loss",
            lastLoss,
            "records",
            (long) records.size()));
    for (TrailRecord each : records) {
      append(
          text,
          Map.of(
              "subject",
              each.subject(),
              "id",
              each.id(),
              "time",
              each.time(),
              "body",
              each.body()));
    }
    byte[] bytes = text.toString().getBytes(UTF_8);
    if (folder.isPresent()) {
      try {
        PrivateFiles.write(
            PrivateFiles.createDirectories(folder.get()).resolve(NAME),
            bytes,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE,
            StandardOpenOption.SYNC);
        return true;
      } catch (IOException failure) {
        LOG.warn("Cannot save the audit records in {}: {}", folder.get(), failure.toString());
      }
    }
    memory.exchange(NAME, List.of(ByteBuffer.wrap(bytes)));
    return false;
  }

  private static void append(StringBuilder text, Map<String, Object> line) {
    text.append(new JsonOut().tree(line).text()).append('\n');
  }
}
