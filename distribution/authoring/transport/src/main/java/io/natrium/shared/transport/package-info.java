/** A base class for transports on the socket channels of the JDK. A plugin bundles it. */
package io.natrium.shared.transport;
