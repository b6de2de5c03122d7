/**
 * The optional plugin {@code audit}, which keeps a trail of who did what in a stream. {@link
 * io.natrium.audit.Recorder} turns events into records, which wait in the {@link
 * io.natrium.audit.Backlog} until {@link io.natrium.audit.TrailWriter} has stored them.
 */
@NullMarked
package io.natrium.audit;

import org.jspecify.annotations.NullMarked;
