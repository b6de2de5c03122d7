package io.natrium.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ReservedPortsTest {

  private final InetAddress loopback = InetAddress.getLoopbackAddress();

  @Test
  void shouldKeepPortsFromListenersThatTakeAny() throws IOException {
    Set<Integer> reserved =
        Stream.generate(ReservedPorts::next).limit(100).collect(Collectors.toSet());
    assertEquals(100, reserved.size());
    for (int i = 0; i < 2000; i++) {
      try (ServerSocket any = new ServerSocket(0, 1, loopback)) {
        assertFalse(reserved.contains(any.getLocalPort()));
      }
    }
  }

  @Test
  void shouldGiveAPortToTheListenerThatNamesIt() throws IOException {
    int port = ReservedPorts.next();
    try (ServerSocket named = new ServerSocket(port, 1, loopback)) {
      assertEquals(port, named.getLocalPort());
    }
  }
}
