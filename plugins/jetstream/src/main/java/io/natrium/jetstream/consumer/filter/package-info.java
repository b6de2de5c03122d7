/** Which consumers a message matches, and which messages a consumer has yet to deliver. */
@NullMarked
package io.natrium.jetstream.consumer.filter;

import org.jspecify.annotations.NullMarked;
