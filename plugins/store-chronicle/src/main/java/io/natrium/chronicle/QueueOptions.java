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
 * @param allowsUnsafe whether it may be on a network or FUSE file system, whose failure crashes the
 *     JVM
 */
@NullMarked
record QueueOptions(
    String account, String stream, Path directory, long maxSize, boolean allowsUnsafe) {
  static final long MIN_SIZE = 64 << 20;
  static final String ALLOW_UNSAFE = "allow_unsafe_file_system";

  static QueueOptions of(JsonObject fields) {
    return new QueueOptions(
        fields.text("account"),
        fields.text("stream"),
        Path.of(fields.text("dir")),
        fields.number("max_size"),
        fields.flag(ALLOW_UNSAFE));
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
            maxSize,
            ALLOW_UNSAFE,
            allowsUnsafe));
  }

  String title() {
    return "'" + account + " > " + stream + "'";
  }
}
