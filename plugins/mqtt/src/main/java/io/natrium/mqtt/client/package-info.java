/** A client that was let in, and its connection, as both directions of its traffic see them. */
package io.natrium.mqtt.client;
