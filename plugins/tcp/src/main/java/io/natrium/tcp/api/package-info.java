/**
 * The stable API for plugins that build a transport or an HTTP listener on Netty. They declare
 * {@code Plugin-Dependencies: tcp}, and use that plugin's Netty 4.2 instead of bringing their own.
 */
@NullMarked
package io.natrium.tcp.api;

import org.jspecify.annotations.NullMarked;
