/** Load for MQTT brokers. One thread drives all devices, and checks every message. */
package io.natrium.bench.mqtt;
