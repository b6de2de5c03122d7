package io.natrium.kernel.guard;

import io.natrium.kernel.plugin.source.PluginRefused;
import io.natrium.kernel.plugin.source.PluginUnit;
import java.io.IOException;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;

/** Finds the authenticators in the class files of each build, once. Thread: any; reads files. */
public final class AuthenticatorInspection {

  private final Map<PluginUnit, Authenticators> found =
      Collections.synchronizedMap(new WeakHashMap<>());

  /**
   * Refuses a third party's jar that is damaged, or has an authenticator that nothing would ask.
   */
  public void check(PluginUnit unit) throws PluginRefused {
    if (unit.jar().isEmpty() || unit.isOfNatrium()) {
      return;
    }
    try {
      Authenticators own = Authenticators.in(unit.code().orElseThrow());
      found.put(unit, own);
      Unregistered.check(unit.jar().get(), unit, own);
    } catch (IOException e) {
      throw new PluginRefused(
          "the jar is damaged or not complete, copy it again: " + e.getMessage());
    }
  }

  /** The authenticators among the classes of a build. */
  public Authenticators authenticatorsOf(PluginUnit unit) {
    return found.computeIfAbsent(
        unit, any -> unit.code().map(Authenticators::ifReadable).orElse(Authenticators.NONE));
  }
}
