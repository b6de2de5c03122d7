/** Journals of plain files, and wrappers that meter or protect any journal. */
package io.natrium.shared.log.journal;
