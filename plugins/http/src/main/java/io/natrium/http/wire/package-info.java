/** HTTP/1.1 on Netty's codec, with backpressure and bounds. It knows nothing of NATS. */
@NullMarked
package io.natrium.http.wire;

import org.jspecify.annotations.NullMarked;
