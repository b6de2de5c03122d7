package io.natrium.system.operations;

import io.natrium.spi.json.JsonOut;
import java.nio.file.Path;
import java.util.List;

/**
 * How far the server has followed a plugins directory. By it {@code natrium plugin} tells the
 * result of its own change from that of an earlier one. Immutable.
 *
 * @param busy ids of the plugins with an operation under way
 */
public record WatchReport(Path directory, List<Jar> jars, List<String> busy) {

  /**
   * A file that the server knows of.
   *
   * @param modified its modification time in milliseconds since 1970
   * @param settled whether the server is done with the file of that time
   * @param error why it was refused or failed, empty if neither
   */
  public record Jar(String name, long modified, boolean settled, String error) {}

  void write(JsonOut out) {
    out.beginObject().name("directory").value(directory.toString());
    out.name("busy").values(busy).name("jars").beginArray();
    for (Jar jar : jars) {
      out.beginObject().name("name").value(jar.name()).name("modified").value(jar.modified());
      out.name("settled").value(jar.settled()).optional("error", jar.error()).endObject();
    }
    out.endArray().endObject();
  }
}
