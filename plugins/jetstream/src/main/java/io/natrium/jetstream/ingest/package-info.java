/** The publish path: checks, batches, counters, resource limits and PubAcks. */
package io.natrium.jetstream.ingest;
