/**
 * Plugins from jars and zips, and the only place that links to PF4J: its descriptors, extensions,
 * class loader and version ranges. Its manager runs no plugin: the host orders, starts and stops
 * plugins of all sources. Owner: the thread that runs the host's operations.
 */
package io.natrium.kernel.plugin.pf4j;
