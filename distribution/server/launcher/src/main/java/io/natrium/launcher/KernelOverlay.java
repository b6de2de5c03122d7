package io.natrium.launcher;

import io.natrium.kernel.config.Overlay;
import java.util.List;
import java.util.Map;

/** Lays the values of the command line over the kernel's configuration. */
final class KernelOverlay {

  /** Other names of a key, which would contradict it. */
  private static final Map<String, String[]> ALIASES =
      Map.of(
          "host", new String[] {"net"},
          "http_port", new String[] {"monitor_port"},
          "log_file", new String[] {"logfile"},
          "log_size_limit", new String[] {"logfile_size_limit"},
          "pid_file", new String[] {"pidfile"},
          "store_dir", new String[] {"storedir", "store"},
          "enabled", new String[] {"enable"},
          "user", new String[] {"username"},
          "password", new String[] {"pass"});

  private KernelOverlay() {}

  static Overlay of(Map<String, Object> values) {
    return add(Overlay.none(), "", values);
  }

  private static Overlay add(Overlay overlay, String prefix, Map<?, ?> values) {
    Overlay result = overlay;
    for (Map.Entry<?, ?> entry : values.entrySet()) {
      String path = prefix + entry.getKey();
      String[] aliases = ALIASES.getOrDefault((String) entry.getKey(), new String[0]);
      Object value = entry.getValue();
      if (value == null) {
        result = result.remove(path, aliases);
      } else if (value instanceof Map<?, ?> inner) {
        result = add(result, path + ".", inner);
      } else if (value instanceof Boolean flag) {
        result = result.bool(path, flag, aliases);
      } else if (value instanceof Long number) {
        result = result.integer(path, number, aliases);
      } else if (value instanceof List<?> list) {
        result = result.texts(path, list.stream().map(String.class::cast).toList(), aliases);
      } else {
        result = result.text(path, (String) value, aliases);
      }
    }
    return result;
  }
}
