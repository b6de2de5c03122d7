/** The stored messages of a stream: how they are found, read and removed. */
package io.natrium.jetstream.messages;
