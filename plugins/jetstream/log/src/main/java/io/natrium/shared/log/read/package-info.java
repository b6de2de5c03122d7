/** Reads messages and chunk indexes through the cache, which reader threads fill. */
package io.natrium.shared.log.read;
