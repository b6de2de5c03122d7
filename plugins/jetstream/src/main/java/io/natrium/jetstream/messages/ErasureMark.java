package io.natrium.jetstream.messages;

import io.natrium.spi.json.JsonOut;
import org.jspecify.annotations.NullMarked;

/**
 * All that a stream keeps of its last erasure by subject.
 *
 * @param number grows with each erasure; 0 before the first
 * @param id a keyed hash of the filters, whose key only the requester has
 */
@NullMarked
public record ErasureMark(long number, String id) {

  public static final ErasureMark NONE = new ErasureMark(0, "");

  /** Writes the field {@code erasure}, unless there was none. */
  public void write(JsonOut out) {
    if (number > 0) {
      out.name("erasure").beginObject().name("number").value(number);
      out.name("id").value(id).endObject();
    }
  }
}
