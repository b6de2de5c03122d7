/** The routes of the API, and how messages look in HTTP. */
@NullMarked
package io.natrium.http.route;

import org.jspecify.annotations.NullMarked;
