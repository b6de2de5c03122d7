/**
 * Accounts: their subscriptions, specifications, mappings, imports and exports. Applied by the
 * conductor, used by any thread. Knows no connection.
 */
package io.natrium.kernel.account;
