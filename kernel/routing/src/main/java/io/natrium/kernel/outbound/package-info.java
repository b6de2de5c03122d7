/**
 * Outbound buffers: one per connection, filled by every loop, emptied by its own. Their lock is the
 * lowest in the server: nothing else is called while it is held. Knows no subject and no session.
 */
package io.natrium.kernel.outbound;
