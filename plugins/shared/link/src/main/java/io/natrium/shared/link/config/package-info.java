/** The options that the blocks {@code cluster}, {@code gateway} and {@code leafnodes} share. */
package io.natrium.shared.link.config;
