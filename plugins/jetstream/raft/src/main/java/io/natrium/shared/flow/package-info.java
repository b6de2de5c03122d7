/** Flow control for transfers between machines. */
@NullMarked
package io.natrium.shared.flow;

import org.jspecify.annotations.NullMarked;
