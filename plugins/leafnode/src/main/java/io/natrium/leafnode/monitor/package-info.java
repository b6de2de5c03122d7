/** Leaf node connections in {@code LEAFZ}, {@code VARZ} and {@code HEALTHZ}. */
package io.natrium.leafnode.monitor;
