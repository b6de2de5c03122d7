/** A protocol that lets Redis clients publish, subscribe and store messages. */
@NullMarked
package com.example.redis;

import org.jspecify.annotations.NullMarked;
