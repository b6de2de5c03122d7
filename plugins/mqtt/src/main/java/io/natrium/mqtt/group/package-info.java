/** Shared subscriptions: which member gets a message, and for how long a group exists. */
@NullMarked
package io.natrium.mqtt.group;

import org.jspecify.annotations.NullMarked;
