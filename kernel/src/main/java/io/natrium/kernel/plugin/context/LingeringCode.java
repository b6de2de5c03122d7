package io.natrium.kernel.plugin.context;

import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * Code of a plugin that only the router still refers to, such as through the last match of an idle
 * connection. It has to be revoked in the end, or it would keep the plugin's classes. Thread: any.
 */
final class LingeringCode {

  private final Set<PluginCode<?>> all = Collections.newSetFromMap(new WeakHashMap<>());
  private boolean isRevoked;

  synchronized void add(PluginCode<?> code) {
    if (isRevoked) {
      code.revoke();
    } else {
      all.add(code);
    }
  }

  /** Revokes what was added, and whatever is added later. */
  synchronized void revoke() {
    isRevoked = true;
    all.forEach(PluginCode::revoke);
    all.clear();
  }
}
