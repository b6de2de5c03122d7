/** Gives each request the rights of a NATS client with its credentials. */
@NullMarked
package io.natrium.http.login;

import org.jspecify.annotations.NullMarked;
