/**
 * The policy that keeps a server closed while an authenticator is missing, misplaced, broken or
 * being replaced. Start with {@link io.natrium.kernel.guard.LoginGuard}, which the plugin host
 * calls as its {@link io.natrium.kernel.plugin.lifecycle.PluginPolicy}.
 */
@NullMarked
package io.natrium.kernel.guard;

import org.jspecify.annotations.NullMarked;
