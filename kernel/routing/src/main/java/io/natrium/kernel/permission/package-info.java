/** Compiled permissions. Immutable, except the guards, which belong to one connection. */
package io.natrium.kernel.permission;
