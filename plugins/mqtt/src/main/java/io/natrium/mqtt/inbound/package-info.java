/** What a client publishes: from its packets to subscribers and streams, and its answers. */
package io.natrium.mqtt.inbound;
