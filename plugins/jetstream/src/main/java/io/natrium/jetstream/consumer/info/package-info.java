/** What a consumer reports about itself: its info, its delay and its events. */
@NullMarked
package io.natrium.jetstream.consumer.info;

import org.jspecify.annotations.NullMarked;
