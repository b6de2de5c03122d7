/**
 * The keys of a store that is encrypted at rest (STO-04). Each stream has a random data key. The
 * configured key encrypts only these keys, so a rotation rewrites no message.
 */
package io.natrium.shared.log.encryption;
