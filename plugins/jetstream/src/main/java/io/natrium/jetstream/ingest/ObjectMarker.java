package io.natrium.jetstream.ingest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import org.jspecify.annotations.NullMarked;

/** The description by which a client deletes an object, before it purges the chunks. */
@NullMarked
final class ObjectMarker {

  /** Bytes that are enough for one without metadata. */
  static final int SHORT = 1024;

  private static final byte[] DESCRIPTIONS = "$O.*.M.>".getBytes(UTF_8);

  private ObjectMarker() {}

  static boolean isIn(Message message) {
    try {
      return Subjects.matches(
              DESCRIPTIONS, message.buffer(), message.subjectOffset(), message.subjectLength())
          && JsonObject.read(new String(message.payload(), UTF_8)).flag("deleted");
    } catch (JsonException invalid) {
      return false;
    }
  }
}
