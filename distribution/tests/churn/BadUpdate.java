import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;

/** A build of {@code jetstream} that fails before or after it has taken the streams over. */
public final class BadUpdate implements ServerPlugin {

  private final ServerPlugin real = new JetStreamPlugin();

  @Override
  public void declare(Declaration declaration) {
    real.declare(declaration);
  }

  @Override
  public void start(PluginContext context) throws Exception {
    if (BadUpdate.class.getResource("/fails-early") == null) {
      real.start(context);
    }
    throw new java.io.IOException("by churn");
  }

  @Override
  public void stop() {
    real.stop();
  }
}
