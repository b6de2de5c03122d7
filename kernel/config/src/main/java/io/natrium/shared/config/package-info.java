/**
 * The configuration language of nats-server. {@link io.natrium.shared.config.ConfigParser} turns a
 * file, with its includes and variables, into a {@link io.natrium.spi.config.ConfigMap}. Knows no
 * option by its meaning, and never logs.
 */
package io.natrium.shared.config;
