/**
 * The subscriptions of an account, the index that finds them by subject, and the cached results of
 * every loop. Knows no connection beyond its outbound buffer.
 */
package io.natrium.kernel.interest;
