package io.natrium.kernel.plugin.lifecycle;

import io.natrium.kernel.plugin.PluginState;
import io.natrium.kernel.plugin.context.HostedDeclaration;
import io.natrium.kernel.plugin.context.RegistrationLedger.Kind;
import io.natrium.kernel.plugin.source.PluginUnit;
import io.natrium.spi.config.ConfigSection;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** A read-only view of one build of a plugin, for the {@link PluginPolicy}. Thread: any. */
@NullMarked
public interface InstalledPlugin {

  String id();

  PluginUnit unit();

  boolean is(PluginState expected);

  /** Whether it has failed, or waits for a plugin or a service. */
  boolean isDown();

  /** What it has declared; empty before that, and while its classes are not loaded. */
  Optional<HostedDeclaration> declaration();

  /** Whether the configuration in force has one of its keys. */
  boolean isConfigured();

  /** Whether it would start by itself where sections are configured in this way. */
  boolean wouldStart(Predicate<ConfigSection<?>> configured);

  /** The names of its registrations of one kind. */
  Set<String> registered(Kind kind);
}
