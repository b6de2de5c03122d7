/** Subscriptions that outlast a reload of their plugin, and the messages that wait for it. */
@NullMarked
package io.natrium.kernel.plugin.pause;

import org.jspecify.annotations.NullMarked;
