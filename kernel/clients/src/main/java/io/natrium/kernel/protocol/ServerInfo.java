package io.natrium.kernel.protocol;

import io.natrium.spi.link.Advertisement;
import io.natrium.spi.transport.Endpoint;
import java.util.ArrayList;
import java.util.List;

/**
 * What INFO says of the server to every client. Immutable; a change makes another.
 *
 * @param version level of protocol and features
 * @param build version of Natrium
 * @param commit of that build, or empty
 * @param runtime version of Java
 * @param ownUrls its own addresses, empty while it tells none
 * @param others what plugins advertise
 * @param curveKey public key for sealed answers to the server
 */
public record ServerInfo(
    String id,
    String name,
    String version,
    String build,
    String commit,
    String runtime,
    String host,
    int port,
    boolean headers,
    int maxPayload,
    List<String> ownUrls,
    Advertisement others,
    String curveKey,
    boolean lameDuck) {

  public ServerInfo {
    ownUrls = List.copyOf(ownUrls);
  }

  /** Where clients may connect. */
  public List<String> connectUrls() {
    List<String> all = new ArrayList<>(ownUrls);
    all.addAll(others.connectUrls());
    return all;
  }

  /** The same server as the peers of another listener see it. */
  ServerInfo at(Endpoint endpoint) {
    return new ServerInfo(
        id,
        name,
        version,
        build,
        commit,
        runtime,
        endpoint.host(),
        endpoint.port(),
        headers,
        maxPayload,
        ownUrls.isEmpty() ? List.of() : endpoint.connectUrls(),
        new Advertisement(
            others.cluster(),
            others.domain(),
            others.jetStream(),
            others.websocketUrls(),
            List.of()),
        curveKey,
        lameDuck);
  }

  /** The same server on its way out: it withdraws its own addresses. */
  public ServerInfo asLameDuck() {
    return new ServerInfo(
        id,
        name,
        version,
        build,
        commit,
        runtime,
        host,
        port,
        headers,
        maxPayload,
        List.of(),
        others,
        curveKey,
        true);
  }
}
