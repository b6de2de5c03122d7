/** How records and batches lie in bytes, and how they are found again after damage. */
package io.natrium.shared.log.format;
