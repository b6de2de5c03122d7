/** The work of a stream's leader on its archive: uploads, manifests and deletions. */
@NullMarked
package io.natrium.jetstream.archive;

import org.jspecify.annotations.NullMarked;
