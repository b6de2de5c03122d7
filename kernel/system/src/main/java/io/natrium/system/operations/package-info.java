/**
 * How operators reach the plugin host of a running server: by subjects of the system account, and
 * by what they put into a plugins directory. Both have a thread of their own, because an operation
 * may take as long as a plugin takes to drain.
 */
@NullMarked
package io.natrium.system.operations;

import org.jspecify.annotations.NullMarked;
