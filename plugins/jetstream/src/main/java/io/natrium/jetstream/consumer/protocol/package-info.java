/** The subjects, statuses and acknowledgements that consumers and their clients exchange. */
@NullMarked
package io.natrium.jetstream.consumer.protocol;

import org.jspecify.annotations.NullMarked;
