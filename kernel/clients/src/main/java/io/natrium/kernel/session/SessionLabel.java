package io.natrium.kernel.session;

import io.natrium.spi.transport.PeerInfo;

/** How the log names a connection. Thread: any. */
final class SessionLabel {

  private SessionLabel() {}

  static String address(PeerInfo peer, String protocol, boolean isLeafNode, long id) {
    String forwarded = peer.attributes().get(PeerInfo.FORWARDED_FOR);
    String host = peer.host() + ':' + peer.port();
    if (forwarded != null) {
      host = (forwarded.indexOf(':') >= 0 ? '[' + forwarded + ']' : forwarded) + '/' + host;
    }
    String client =
        protocol.equals("mqtt") ? " - mid:" : peer.scheme().equals("ws") ? " - wid:" : " - cid:";
    return host + (isLeafNode ? " - lid:" : client) + id;
  }
}
