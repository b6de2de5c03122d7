/** What operators can do with the session of a client identifier: look it up, and delete it. */
@NullMarked
package io.natrium.mqtt.admin;

import org.jspecify.annotations.NullMarked;
