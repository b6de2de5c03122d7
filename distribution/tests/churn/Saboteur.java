import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;

/** Fails a plugin as the loop watchdog would, on a message to {@code fail.SERVER_ID.PLUGIN}. */
public final class Saboteur implements ServerPlugin {

  private volatile Object port;
  private Class<?> portType;

  @Override
  public void declare(Declaration declaration) {
    try {
      portType =
          declaration.getClass().getClassLoader().loadClass("io.natrium.shared.system.SystemPort");
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException(e);
    }
    declaration.uses(portType, true);
  }

  @Override
  public void start(PluginContext context) {
    context.whenAvailable(portType, found -> port = found.orElseThrow());
    String prefix = "fail." + context.server().id() + '.';
    context
        .sessions()
        .internal(context.accounts().system(), "saboteur")
        .subscribe(prefix + '*', null, order -> fail(order.subject().substring(prefix.length())));
  }

  /** The SPI has no such operation, and a plugin cannot link to the kernel's classes. */
  private void fail(String id) {
    try {
      Object plugins = portType.getMethod("plugins").invoke(port);
      Object host = plugins.getClass().getMethod("host").invoke(plugins);
      host.getClass().getMethod("fail", String.class, String.class).invoke(host, id, "by churn");
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }
}
