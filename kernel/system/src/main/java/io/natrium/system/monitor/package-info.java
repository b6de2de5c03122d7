/** The monitoring documents, for system subjects and HTTP alike. */
@NullMarked
package io.natrium.system.monitor;

import org.jspecify.annotations.NullMarked;
