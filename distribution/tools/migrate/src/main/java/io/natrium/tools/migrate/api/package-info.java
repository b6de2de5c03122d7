/**
 * The JetStream API of either side. Configurations stay JSON, so that no field of another release
 * is dropped.
 */
@NullMarked
package io.natrium.tools.migrate.api;

import org.jspecify.annotations.NullMarked;
