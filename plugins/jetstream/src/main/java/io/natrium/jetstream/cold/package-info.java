/** What a stream has in an archive, and how that is read. Every replica has the same. */
@NullMarked
package io.natrium.jetstream.cold;

import org.jspecify.annotations.NullMarked;
