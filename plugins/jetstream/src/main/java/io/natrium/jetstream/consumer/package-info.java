/**
 * Connects consumers to shards, replicas, accounts and the API. The subpackages have their parts.
 */
package io.natrium.jetstream.consumer;
