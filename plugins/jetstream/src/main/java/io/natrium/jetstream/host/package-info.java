/** The streams of a server: its shards, its accounts and their subscriptions. */
package io.natrium.jetstream.host;
