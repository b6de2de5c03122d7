/** Logins with the tokens of OpenID Connect providers. Uses the SPI and Nimbus JOSE+JWT alone. */
@NullMarked
package io.natrium.auth.oidc;

import org.jspecify.annotations.NullMarked;
