/**
 * The HTTP client of all plugins, with its proxies and trust. Start at {@link
 * io.natrium.shared.http.WebClient}.
 */
@NullMarked
package io.natrium.shared.http;

import org.jspecify.annotations.NullMarked;
