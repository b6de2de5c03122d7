/**
 * A NATS client that passes subjects and header blocks on as bytes. The Java client parses headers
 * into a map, which loses their order and rejects some that servers store.
 */
@NullMarked
package io.natrium.tools.migrate.client;

import org.jspecify.annotations.NullMarked;
