/**
 * Loads the configuration of a server, and reloads it in two phases.
 *
 * <p>{@link io.natrium.kernel.config.ConfigLoader} has a file parsed and read by the library {@code
 * natrium-config}; {@link io.natrium.kernel.config.Overlay} lays the command line over it; {@link
 * io.natrium.kernel.config.ReloadCoordinator} moves a running server to a new text.
 *
 * <p>Owner thread: the conductor, or the main thread before there is one. Nothing here is
 * thread-safe except the immutable results.
 *
 * <p>A leaf of the kernel: knows no option by its meaning, and never logs.
 */
package io.natrium.kernel.config;
