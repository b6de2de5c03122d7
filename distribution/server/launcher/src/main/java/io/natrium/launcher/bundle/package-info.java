/**
 * {@code natrium bundle}: makes a build with a choice of plugins from an installation, as a
 * directory, an archive or one executable file. A server loads nothing of this package.
 */
@NullMarked
package io.natrium.launcher.bundle;

import org.jspecify.annotations.NullMarked;
