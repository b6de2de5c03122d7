package io.natrium.kernel.options;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * How the server names itself. Immutable.
 *
 * @param serverName the name without blanks; empty lets the server use its id
 * @param tags tags for placement: trimmed, in lower case, each once
 * @param metadata free texts shown to operators
 */
public record IdentityOptions(String serverName, List<String> tags, Map<String, String> metadata) {

  public IdentityOptions {
    if (serverName.contains(" ")) {
      throw new IllegalArgumentException("server name cannot contain spaces");
    }
    Set<String> normalized = new LinkedHashSet<>();
    for (String tag : tags) {
      String trimmed = tag.strip().toLowerCase(Locale.ROOT);
      if (!trimmed.isEmpty()) {
        normalized.add(trimmed);
      }
    }
    tags = Collections.unmodifiableList(new ArrayList<>(normalized));
    metadata = Collections.unmodifiableMap(new LinkedHashMap<>(metadata));
  }

  /** What a server without configuration uses. */
  public static IdentityOptions defaults() {
    return new IdentityOptions("", List.of(), Map.of());
  }
}
