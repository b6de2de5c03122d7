/**
 * Who did what. The kernel and plugins report to {@link io.natrium.spi.audit.Audit}, which passes
 * each event on to the {@linkplain io.natrium.spi.audit.AuditObserver observers}.
 *
 * @since 1.5
 */
@NullMarked
package io.natrium.spi.audit;

import org.jspecify.annotations.NullMarked;
