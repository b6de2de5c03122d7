/** An authenticator as a PF4J extension. */
@NullMarked
package com.example.door;

import org.jspecify.annotations.NullMarked;
