/** The indexes of a stream: messages by sequence, subjects, and message ids. */
package io.natrium.jetstream.index;
