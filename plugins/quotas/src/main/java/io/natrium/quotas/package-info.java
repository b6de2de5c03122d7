/** Limits what accounts, users and addresses publish and store. */
package io.natrium.quotas;
