import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.system.SystemPort;

/** Fails a plugin as the loop watchdog would, on a message to {@code fail.SERVER_ID.PLUGIN}. */
public final class Saboteur implements ServerPlugin {

  private volatile SystemPort port;

  @Override
  public void declare(Declaration declaration) {
    declaration.uses(SystemPort.class, true);
  }

  @Override
  public void start(PluginContext context) {
    context.whenAvailable(SystemPort.class, found -> port = found.orElseThrow());
    String prefix = "fail." + context.server().id() + '.';
    context
        .sessions()
        .internal(context.accounts().system(), "saboteur")
        .subscribe(prefix + '*', null, order -> fail(order.subject().substring(prefix.length())));
  }

  /** The SPI has no such operation, and a plugin cannot link to the kernel's classes. */
  private void fail(String id) {
    try {
      Object host = port.plugins().getClass().getMethod("host").invoke(port.plugins());
      host.getClass().getMethod("fail", String.class, String.class).invoke(host, id, "by churn");
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }
}
