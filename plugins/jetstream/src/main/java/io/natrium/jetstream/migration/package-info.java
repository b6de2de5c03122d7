/** {@code natrium import-store}: makes a store of Natrium from the directory of a nats-server. */
package io.natrium.jetstream.migration;
