/**
 * S2, the compression that nats-server uses between servers and for backups. It extends Snappy.
 *
 * <p>Reads everything that Go's S2 writes, of dictionaries apart. Writes S2, or its subset Snappy.
 * A <b>block</b> is compressed bytes alone, a <b>stream</b> is blocks in frames with checksums:
 *
 * <ul>
 *   <li>{@link io.natrium.shared.s2.BlockDecoder} and {@link io.natrium.shared.s2.BlockEncoder} for
 *       blocks;
 *   <li>{@link io.natrium.shared.s2.FrameDecoder} and {@link io.natrium.shared.s2.FrameEncoder} for
 *       a stream whose bytes come as they like, as on a connection;
 *   <li>{@link io.natrium.shared.s2.S2InputStream} and {@link io.natrium.shared.s2.S2OutputStream}
 *       for a stream that a thread reads or writes.
 * </ul>
 */
package io.natrium.shared.s2;
