package io.natrium.tcp.netty;

import io.netty.channel.IoHandle;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoEvent;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.AbstractNioChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.spi.SelectorProvider;
import org.slf4j.LoggerFactory;

/** Makes the sockets of one kind of IO. Thread: any. */
enum Sockets {
  EPOLL {
    @Override
    IoHandlerFactory handlers(Pace pace) {
      return StayingEpoll.around(EpollIoHandler.newFactory(0, () -> pace));
    }

    @Override
    ServerChannel newServer() {
      EpollServerSocketChannel channel = new EpollServerSocketChannel();
      Socket socket = (Socket) channel.fd();
      try {
        // Linux hands these on to accepted sockets.
        socket.setTcpNoDelay(true);
        socket.setKeepAlive(true);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return channel;
    }

    @Override
    void accepted(SocketChannel channel) {
      // Has its options from the listening socket.
    }

    @Override
    SocketChannel newClient() {
      return new EpollSocketChannel();
    }
  },
  NIO {
    @Override
    IoHandlerFactory handlers(Pace pace) {
      return NioIoHandler.newFactory(SelectorProvider.provider(), () -> pace);
    }

    @Override
    ServerChannel newServer() {
      return new NioServerSocketChannel();
    }

    @Override
    void accepted(SocketChannel channel) {
      channel.config().setTcpNoDelay(true).setKeepAlive(true);
    }

    @Override
    SocketChannel newClient() {
      return new NioSocketChannel();
    }
  };

  abstract IoHandlerFactory handlers(Pace pace);

  abstract ServerChannel newServer();

  abstract void accepted(SocketChannel channel);

  abstract SocketChannel newClient();

  static Sockets of(LoopOptions options) {
    if (!options.nativeIo()) {
      return NIO;
    }
    if (Epoll.isAvailable()) {
      return EPOLL;
    }
    if (isPackagedForThisMachine()) {
      LoggerFactory.getLogger(Sockets.class)
          .warn(
              "Native libraries cannot be loaded, so the server uses the slower sockets and TLS of"
                  + " the JDK, without OCSP stapling. They need glibc, and a writable {} that"
                  + " allows execution: {}",
              System.getProperty("java.io.tmpdir"),
              String.valueOf(Epoll.unavailabilityCause()));
    }
    return NIO;
  }

  private static boolean isPackagedForThisMachine() {
    String processor =
        System.getProperty("os.arch", "").replace("amd64", "x86_64").replace("aarch64", "aarch_64");
    return System.getProperty("os.name", "").equals("Linux")
        && !Boolean.getBoolean("io.netty.transport.noNative")
        && Sockets.class.getResource(
                "/META-INF/native/libnetty_transport_native_epoll_" + processor + ".so")
            != null;
  }

  /** Has Netty write what waits for a channel, as if its socket had reported room. Thread: loop. */
  static void forceFlush(SocketChannel channel) {
    if (channel instanceof EpollSocketChannel) {
      EpollIoEvent writable = () -> EpollIoOps.EPOLLOUT;
      ((IoHandle) channel.unsafe()).handle(null, writable); // it has its own registration
    } else {
      ((AbstractNioChannel.NioUnsafe) channel.unsafe()).forceFlush();
    }
  }

  /** Access to the system's socket under a channel of either kind. */
  static RawSocket raw(SocketChannel channel) {
    if (channel instanceof EpollSocketChannel epoll) {
      return new EpollRawSocket((Socket) epoll.fd());
    }
    AbstractNioChannel.NioUnsafe unsafe = (AbstractNioChannel.NioUnsafe) channel.unsafe();
    return new NioRawSocket((java.nio.channels.SocketChannel) unsafe.ch());
  }
}
