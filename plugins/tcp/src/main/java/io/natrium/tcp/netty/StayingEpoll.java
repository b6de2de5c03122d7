package io.natrium.tcp.netty;

import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.IoOps;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoOps;

/**
 * Keeps a socket in epoll while it waits for no event, as that of a half-closed peer does while its
 * reads pause. Netty 4.2 (seen up to 4.2.21) takes such a socket out and cannot put it back, so the
 * peer's last bytes would be lost. Thread: as the handler that it wraps.
 */
record StayingEpoll(IoHandler epoll) implements IoHandler {

  static IoHandlerFactory around(IoHandlerFactory epoll) {
    return executor -> new StayingEpoll(epoll.newHandler(executor));
  }

  @Override
  public IoRegistration register(IoHandle handle) throws Exception {
    return new Staying(epoll.register(handle));
  }

  @Override
  public void initialize() {
    epoll.initialize();
  }

  @Override
  public int run(IoHandlerContext context) {
    return epoll.run(context);
  }

  @Override
  public void wakeup() {
    epoll.wakeup();
  }

  @Override
  public boolean isCompatible(Class<? extends IoHandle> type) {
    return epoll.isCompatible(type);
  }

  @Override
  public void prepareToDestroy() {
    epoll.prepareToDestroy();
  }

  @Override
  public void destroy() {
    epoll.destroy();
  }

  private static final class Staying implements IoRegistration {

    private final IoRegistration registration;
    private boolean added;

    Staying(IoRegistration registration) {
      this.registration = registration;
    }

    /** Epoll reports a reset under any mask; edge-triggered, it does so only once. */
    @Override
    public long submit(IoOps ops) {
      boolean none = ((EpollIoOps) ops).value() == 0;
      added |= !none;
      return registration.submit(none && added ? EpollIoOps.EPOLLET : ops);
    }

    @Override
    public <T> T attachment() {
      return registration.attachment();
    }

    @Override
    public boolean isValid() {
      return registration.isValid();
    }

    @Override
    public boolean cancel() {
      return registration.cancel();
    }
  }
}
