package io.natrium.verify.docs;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A row of the configuration reference.
 *
 * @param path the key, after the blocks within its table that contain it, as in {@code
 *     limits.batch}
 */
record KeyRow(String path, String type, String defaultValue, String meaning) {

  static List<KeyRow> parse(String table) {
    List<List<String>> lines = table.lines().map(KeyRow::cells).toList();
    int defaults = lines.get(0).indexOf("Default");
    List<KeyRow> rows = new ArrayList<>();
    for (List<String> cells : lines.subList(2, lines.size())) {
      rows.add(
          new KeyRow(
              cells.get(0).split("`", -1)[1],
              cells.get(1),
              defaults < 0 ? "" : cells.get(defaults),
              cells.get(cells.size() - 1)));
    }
    return rows;
  }

  private static List<String> cells(String line) {
    return Stream.of(line.substring(1).split("\\|")).map(String::strip).toList();
  }

  String name() {
    return path.substring(path.lastIndexOf('.') + 1);
  }

  /** Puts the entry into the blocks of the path. */
  String nest(String entry) {
    String[] steps = path.split("\\.", -1);
    String text = entry;
    for (int at = steps.length - 2; at >= 0; at--) {
      text = steps[at] + " {\n" + text + "\n}";
    }
    return text;
  }
}
