/**
 * Reads the accounts of a configuration with their imports, exports and mappings, and checks that
 * they fit together. Knows no running account.
 */
package io.natrium.shared.config.account;
