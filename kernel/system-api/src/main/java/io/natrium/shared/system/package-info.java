/**
 * The interfaces between the kernel and its built-in plugin, which serves the system account:
 * snapshots, live views and events. The kernel offers {@link io.natrium.shared.system.SystemPort}
 * as a service. They are hidden from plugin jars, and may change in any release.
 */
@NullMarked
package io.natrium.shared.system;

import org.jspecify.annotations.NullMarked;
