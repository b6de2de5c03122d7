/**
 * The kernel's side of {@code io.natrium.shared.system}: views of sessions and accounts, their
 * events, and the registry of monitoring documents. Writes no document.
 */
package io.natrium.kernel.system;
