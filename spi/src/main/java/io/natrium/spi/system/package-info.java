/**
 * What the plugin that serves the system account sees of the kernel: snapshots, live views and
 * events. The kernel offers {@link io.natrium.spi.system.SystemPort} as a service.
 */
@NullMarked
package io.natrium.spi.system;

import org.jspecify.annotations.NullMarked;
