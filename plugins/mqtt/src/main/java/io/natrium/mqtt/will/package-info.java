/**
 * Ends connections: publishes each will once, for as long as the record of its session names this
 * server.
 */
@NullMarked
package io.natrium.mqtt.will;

import org.jspecify.annotations.NullMarked;
