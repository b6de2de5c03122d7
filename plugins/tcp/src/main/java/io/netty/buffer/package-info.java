/**
 * Replaces one class of the Netty in the plugin's jar. The jar for a class path leaves this package
 * out, because its Netty belongs to the application.
 */
@NullMarked
package io.netty.buffer;

import org.jspecify.annotations.NullMarked;
