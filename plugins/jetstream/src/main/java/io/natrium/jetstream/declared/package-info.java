/**
 * Streams, consumers and buckets that the configuration declares. They are checked by the rules of
 * the API when it is read, and created through the API if they are missing. Monitoring shows those
 * that are missing or differ.
 */
@NullMarked
package io.natrium.jetstream.declared;

import org.jspecify.annotations.NullMarked;
