package io.natrium.system;

import io.natrium.shared.system.BuiltinPlugin;
import io.natrium.shared.system.SystemPort;
import io.natrium.spi.account.UserDirectory;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.PluginContext;
import java.util.List;

/**
 * Serves the system account: monitoring documents, {@code $SYS} requests and events, the documents
 * of traces, and operations on plugins. Owned by its control thread.
 */
public final class SystemPlugin implements BuiltinPlugin {

  private volatile UserDirectory directory = List::of;

  @Override
  public String id() {
    return "system";
  }

  @Override
  public void declare(Declaration declaration) {
    declaration.uses(SystemPort.class, true);
    declaration.uses(UserDirectory.class, false);
  }

  /** The kernel's service is there from the start and stays, so the listener runs once, at once. */
  @Override
  public void start(PluginContext context) {
    context.whenAvailable(UserDirectory.class, found -> directory = found.orElse(List::of));
    UserDirectory users = () -> directory.users();
    context.whenAvailable(
        SystemPort.class,
        offered ->
            offered.ifPresent(port -> port.observe(new SystemAccount(port, context, users))));
  }
}
