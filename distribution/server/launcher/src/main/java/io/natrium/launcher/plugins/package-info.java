/** Inspects plugin jars, and installs, reloads and removes the plugins of a running server. */
package io.natrium.launcher.plugins;
