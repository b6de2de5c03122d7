package io.natrium.chronicle;

import io.natrium.spi.json.JsonObject;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * The queue of one stream.
 *
 * @param directory absolute
 * @param maxSize bytes that its files may take on the disk
 */
@NullMarked
record QueueOptions(String account, String stream, Path directory, long maxSize) {
  static final long MIN_SIZE = 64 << 20;

  static QueueOptions of(JsonObject fields) {
    return new QueueOptions(
        fields.text("account"),
        fields.text("stream"),
        Path.of(fields.text("dir")),
        fields.number("max_size"));
  }

  /** In types that the plugin shares with its {@link KeptClasses}. */
  JsonObject fields() {
    return new JsonObject(
        Map.of(
            "account",
            account,
            "stream",
            stream,
            "dir",
            directory.toString(),
            "max_size",
            maxSize));
  }

  String title() {
    return "'" + account + " > " + stream + "'";
  }
}
