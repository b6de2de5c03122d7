package io.natrium.shared.log.encryption;

import javax.crypto.SecretKey;

/**
 * The key of one stream. Immutable.
 *
 * @param id a random number by which records name the key
 * @param stream number of the stream
 * @param cipher the cipher that the key is for
 * @param secret 256 random bits
 */
public record DataKey(int id, long stream, StoreCipher cipher, SecretKey secret) {}
