/** The rules of operator mode: who may sign what, and which claim about an account wins. */
@NullMarked
package io.natrium.shared.trust;

import org.jspecify.annotations.NullMarked;
