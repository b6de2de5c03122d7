/**
 * Versions of the objects in an object bucket, for clients that know nothing of them.
 *
 * <p>A client stores chunks on {@code $O.bucket.C.nuid}, then a description on {@code
 * $O.bucket.M.name}, and purges the chunks of the description before. With each description the
 * leader stores a copy on a {@link io.natrium.jetstream.objects.Version version subject}, in the
 * same commit, and it ignores purges of chunks that a copy refers to. Copies are ordinary messages
 * and their subjects are the only index, so replicas, recovery, backups and mirrors need nothing of
 * this package.
 */
@NullMarked
package io.natrium.jetstream.objects;

import org.jspecify.annotations.NullMarked;
