/** The promises of docs/reference/ordering.md under load. */
package io.natrium.kernel.server.ordering;
