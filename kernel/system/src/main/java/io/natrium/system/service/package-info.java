/** The requests and events of the system account, and the documents of traces. */
@NullMarked
package io.natrium.system.service;

import org.jspecify.annotations.NullMarked;
