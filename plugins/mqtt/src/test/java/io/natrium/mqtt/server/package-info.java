/** MQTT clients as they are on the wire, beside NATS clients, against a server in this JVM. */
package io.natrium.mqtt.server;
