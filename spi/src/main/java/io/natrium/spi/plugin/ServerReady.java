package io.natrium.spi.plugin;

import io.natrium.spi.DoNotImplement;
import io.natrium.spi.Stable;

/**
 * A sign that all plugins have started and that the server takes clients. The kernel offers it as a
 * service from that moment on; declare it as not required. The server says that it is ready when
 * the listeners have returned, or after a second.
 */
@Stable
@DoNotImplement
public interface ServerReady {}
