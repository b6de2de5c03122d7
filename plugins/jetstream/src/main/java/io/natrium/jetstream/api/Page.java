package io.natrium.jetstream.api;

import io.natrium.jetstream.config.JsonFields;
import io.natrium.spi.json.JsonOut;
import java.util.List;
import java.util.Map;

/**
 * A part of a long list.
 *
 * @param total elements of the whole list
 * @param offset elements before the part
 * @param limit most elements of a part
 * @param elements the part
 */
record Page<T>(int total, int offset, int limit, List<T> elements) {

  /** How many names the API tells at a time. */
  static final int NAMES = 1_024;

  /** How many descriptions the API tells at a time. */
  static final int DESCRIPTIONS = 256;

  /** Where a request wants the part to begin. */
  static int offset(JsonFields fields) {
    return Math.max(0, fields.integer("offset"));
  }

  /** The part of a list from an offset on. */
  static <T> Page<T> of(List<T> all, int offset, int limit) {
    int from = Math.min(offset, all.size());
    int to = from + Math.min(limit, all.size() - from);
    return new Page<>(all.size(), from, limit, all.subList(from, to));
  }

  /** Writes the numbers. */
  void write(JsonOut out) {
    out.name("total").value(total).name("offset").value(offset).name("limit").value(limit);
  }

  /** Writes the elements that have no description, with the reason for each name (VER-03). */
  static void writeOffline(Map<String, String> reasons, JsonOut out) {
    if (!reasons.isEmpty()) {
      out.optional("missing", reasons.keySet()).name("offline").tree(reasons);
    }
  }
}
