/** Asks the authenticators in their order and makes one verdict. Never blocks a loop. */
package io.natrium.kernel.auth;
