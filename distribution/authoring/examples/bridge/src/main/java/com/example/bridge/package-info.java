/** An example of a clustering plugin: servers exchange interest and messages over links. */
@NullMarked
package com.example.bridge;

import org.jspecify.annotations.NullMarked;
