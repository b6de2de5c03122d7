/** Keeps the JetStream domains of a supercluster apart, and lets clients address each by name. */
@NullMarked
package io.natrium.gateway.domain;

import org.jspecify.annotations.NullMarked;
