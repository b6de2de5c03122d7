/** {@code natrium balance}, which moves replicas within a cluster. */
@NullMarked
package io.natrium.tools.migrate.balance;

import org.jspecify.annotations.NullMarked;
