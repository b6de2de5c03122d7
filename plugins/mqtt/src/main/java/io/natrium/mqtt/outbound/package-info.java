/** What a client receives: its subscriptions, and live, stored, shared and retained messages. */
package io.natrium.mqtt.outbound;
