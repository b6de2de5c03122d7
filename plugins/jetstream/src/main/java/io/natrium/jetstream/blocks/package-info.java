/**
 * The files in which nats-server keeps a stream: blocks of messages, their index, and consumers. A
 * backup of nats-server 2.14 is a tar archive of them, and {@code natrium import-store} finds them
 * in a directory.
 */
package io.natrium.jetstream.blocks;
