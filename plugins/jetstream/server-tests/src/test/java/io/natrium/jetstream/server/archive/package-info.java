/** Streams with old messages in an archive. */
package io.natrium.jetstream.server.archive;
