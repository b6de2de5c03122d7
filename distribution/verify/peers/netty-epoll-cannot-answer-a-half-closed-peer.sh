#!/bin/sh
# Netty's epoll transport fails a large write to a peer that has shut its output down, if auto-read
# is off. Netty takes the socket out of epoll when it waits for no event, and later modifies that
# registration in place of adding it. The NIO transport sends all bytes.
#
# Seen with Netty 4.2.18 and 4.2.21: the peer gets about 4 of 32 MB, and the write fails with
# "epoll_ctl(..) failed with error(-2)". Turning auto-read on again fails in the same way.
#
# Needs Linux on x86-64, Java 17 and Maven. Exit status 0: still so.
set -eu
version=${1:-4.2.21.Final}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
cat >pom.xml <<END
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>finding</groupId><artifactId>finding</artifactId><version>1</version>
  <dependencies><dependency>
    <groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId>
    <version>$version</version><classifier>linux-x86_64</classifier>
  </dependency></dependencies>
</project>
END
mvn -B -q org.apache.maven.plugins:maven-dependency-plugin:3.9.0:copy-dependencies -DoutputDirectory=lib
cat >Answer.java <<'END'
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.*;
import io.netty.channel.epoll.*;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.*;

public class Answer {
  public static void main(String[] arguments) throws Exception {
    run("nio", NioIoHandler.newFactory(), NioSocketChannel.class);
    run("epoll", EpollIoHandler.newFactory(), EpollSocketChannel.class);
    System.exit(0);
  }

  static void run(String name, IoHandlerFactory io, Class<? extends Channel> type) throws Exception {
    ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    Channel channel = new Bootstrap().group(new MultiThreadIoEventLoopGroup(1, io)).channel(type)
        .option(ChannelOption.AUTO_READ, false).option(ChannelOption.ALLOW_HALF_CLOSURE, true)
        .handler(new ChannelInboundHandlerAdapter())
        .connect(listener.getLocalSocketAddress()).sync().channel();
    Socket peer = listener.accept();
    peer.shutdownOutput();
    Thread.sleep(1000);
    ChannelFuture write = channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[32_000_000]))
        .addListener(ChannelFutureListener.CLOSE);
    Thread.sleep(1000);
    int received = peer.getInputStream().readAllBytes().length;
    Throwable cause = write.await().cause();
    while (cause != null && cause.getCause() != null) {
      cause = cause.getCause();
    }
    System.out.println(name + ": " + received + " bytes, failure: " + cause);
  }
}
END
java -cp 'lib/*' Answer.java | tee result
grep -q '^nio: 32000000 bytes, failure: null' result
grep -q '^epoll: .*No such file or directory' result
