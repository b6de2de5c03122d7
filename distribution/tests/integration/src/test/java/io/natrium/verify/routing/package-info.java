/** Messages through random networks of clusters, gateways and leaf nodes. */
@NullMarked
package io.natrium.verify.routing;

import org.jspecify.annotations.NullMarked;
