/** The log of memory streams. */
package io.natrium.shared.log.memory;
