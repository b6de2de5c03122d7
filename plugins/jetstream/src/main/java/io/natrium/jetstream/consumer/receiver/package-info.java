/** Who gets a consumer's messages: pull requests and push subscribers. */
@NullMarked
package io.natrium.jetstream.consumer.receiver;

import org.jspecify.annotations.NullMarked;
