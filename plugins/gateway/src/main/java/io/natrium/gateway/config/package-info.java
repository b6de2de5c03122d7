/** The block {@code gateway} of the configuration. */
package io.natrium.gateway.config;
