/**
 * One consumer as a state machine: it delivers, redelivers, keeps the order of keys and gives up.
 */
@NullMarked
package io.natrium.jetstream.consumer.delivery;

import org.jspecify.annotations.NullMarked;
