package io.natrium.schemas;

import io.natrium.spi.Registration;
import io.natrium.spi.intercept.SchemaValidator;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;

/** Validates the messages of streams against JSON Schemas. Thread: the plugin's control thread. */
public final class SchemasPlugin implements ServerPlugin {

  private Registration running = () -> {};

  @Override
  public void declare(Declaration declaration) {
    declaration.provides(SchemaValidator.class);
  }

  @Override
  public void start(PluginContext context) {
    Violations violations = new Violations();
    JsonSchemaValidator validator = new JsonSchemaValidator(context, violations);
    context.monitoring().register(violations);
    Registration service = context.publish(SchemaValidator.class, validator);
    running =
        () -> {
          service.close();
          validator.close();
        };
  }

  @Override
  public void stop() {
    running.close();
    running = () -> {};
  }
}
