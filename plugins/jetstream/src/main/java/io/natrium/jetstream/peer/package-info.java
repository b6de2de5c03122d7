/** The other servers with JetStream: which there are, and how this server calls them. */
package io.natrium.jetstream.peer;
