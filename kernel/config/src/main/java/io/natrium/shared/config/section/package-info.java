/**
 * Hands the keys of a parsed configuration to the sections that own them, and reports those that
 * nobody owns. Owned by one thread; the results are immutable.
 */
package io.natrium.shared.config.section;
