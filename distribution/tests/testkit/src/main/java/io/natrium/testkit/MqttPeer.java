package io.natrium.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import javax.net.SocketFactory;

/** An MQTT client that says exactly what it is told. One thread. */
public final class MqttPeer implements AutoCloseable {

  public static final int PUBACK = 0x40;
  public static final int PUBREC = 0x50;
  public static final int SUBACK = 0x90;
  public static final int UNSUBACK = 0xb0;
  public static final int DISCONNECT = 0xe0;

  private static final int PATIENCE = 30_000;

  private final Socket socket;
  private final DataInputStream in;
  private final int version;
  private final ArrayDeque<Packet> unread = new ArrayDeque<>();
  private Packet answer;
  private int ids;

  /** A packet; {@code first} has its kind and flags. */
  public record Packet(int first, byte[] body) {

    public int kind() {
      return first & 0xf0;
    }

    public int at(int index) {
      return body[index] & 0xff;
    }

    public String hex() {
      return HexFormat.of().formatHex(body);
    }

    public int last() {
      return at(body.length - 1);
    }
  }

  /** A publish that was received. */
  public record Received(
      String topic, String payload, int qos, boolean retain, boolean again, int id, byte[] more) {

    public String text() {
      return topic
          + " "
          + payload
          + " "
          + qos
          + (retain ? " retained" : "")
          + (again ? " again" : "");
    }
  }

  /** Fields of a packet. */
  public static final class Body {

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final DataOutputStream out = new DataOutputStream(bytes);

    public Body number(int value, int size) throws IOException {
      for (int i = size - 1; i >= 0; i--) {
        out.writeByte(value >> 8 * i);
      }
      return this;
    }

    public Body text(String text) throws IOException {
      return data(text.getBytes(UTF_8));
    }

    public Body data(byte[] data) throws IOException {
      out.writeShort(data.length);
      out.write(data);
      return this;
    }

    public Body raw(byte... data) throws IOException {
      out.write(data);
      return this;
    }

    public byte[] done() {
      return bytes.toByteArray();
    }
  }

  private MqttPeer(SocketFactory sockets, int port, int version) throws IOException {
    this.version = version;
    socket = sockets.createSocket(InetAddress.getLoopbackAddress(), port);
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(PATIENCE);
    in = new DataInputStream(socket.getInputStream());
  }

  /** How a client connects. */
  public static final class Connect {

    private final int port;
    private SocketFactory sockets = SocketFactory.getDefault();
    private int version = 4;
    private int flags = 2;
    private int keepAlive = 60;
    private String user;
    private String password;
    private byte[] properties = {};
    private byte[] will = {};

    public Connect(int port) {
      this.port = port;
    }

    public Connect over(SocketFactory others) {
      sockets = others;
      return this;
    }

    public Connect version(int level) {
      version = level;
      return this;
    }

    /** Asks for the former session; MQTT 5 keeps it for so many seconds. */
    public Connect keep(int seconds) throws IOException {
      flags &= ~2;
      return property(17, seconds, 4);
    }

    /** How many messages may be in flight to the client, of MQTT 5. */
    public Connect receiveMaximum(int most) throws IOException {
      return property(33, most, 2);
    }

    public Connect maximumPacket(int bytes) throws IOException {
      return property(39, bytes, 4);
    }

    /** Adds a property of MQTT 5 whose value is a number of so many bytes. */
    public Connect property(int id, int value, int size) throws IOException {
      properties = new Body().raw(properties).raw((byte) id).number(value, size).done();
      return this;
    }

    public Connect keepAlive(int seconds) {
      keepAlive = seconds;
      return this;
    }

    /** Has the will retained, with QoS 1. */
    public Connect retainWill() {
      flags |= 0x28;
      return this;
    }

    public Connect as(String name, String secret) {
      user = name;
      password = secret;
      return this;
    }

    public Connect will(String topic, String payload) throws IOException {
      return will(topic, payload, 0);
    }

    public Connect will(String topic, String payload, int delay) throws IOException {
      flags |= 4;
      Body body = new Body();
      if (version == 5) {
        body.raw((byte) 5, (byte) 24).number(delay, 4);
      }
      will = body.text(topic).text(payload).done();
      return this;
    }

    /** Connects again, as clients do, while the server closes without a CONNACK. */
    public MqttPeer openWhenServed(String clientId) {
      MqttPeer[] last = new MqttPeer[1];
      Await.until(
          "the server answers",
          () ->
              assertDoesNotThrow(
                  () -> {
                    if (last[0] != null) {
                      last[0].close();
                    }
                    last[0] = open(clientId);
                    return last[0].connack() != null;
                  }));
      return last[0];
    }

    public MqttPeer open(String clientId) throws IOException {
      MqttPeer peer = new MqttPeer(sockets, port, version);
      int all = flags | (user == null ? 0 : 0x80) | (password == null ? 0 : 0x40);
      Body body = new Body().text("MQTT").raw((byte) version, (byte) all).number(keepAlive, 2);
      if (version == 5) {
        body.raw((byte) properties.length).raw(properties);
      }
      body.text(clientId).raw(will);
      if (user != null) {
        body.text(user);
      }
      if (password != null) {
        body.text(password);
      }
      peer.send(0x10, body.done());
      peer.answer = peer.next();
      return peer;
    }
  }

  /** A peer that begins with these bytes. */
  public static MqttPeer raw(int port, byte[] bytes) throws IOException {
    MqttPeer peer = new MqttPeer(SocketFactory.getDefault(), port, 4);
    peer.socket.getOutputStream().write(bytes);
    return peer;
  }

  /** The CONNACK, null if the connection was closed without one. */
  public Packet connack() {
    return answer;
  }

  public boolean hasSession() {
    return answer.at(0) == 1;
  }

  public void send(int first, byte... body) throws IOException {
    ByteArrayOutputStream packet = new ByteArrayOutputStream();
    packet.write(first);
    int rest = body.length;
    do {
      packet.write(rest > 127 ? rest | 128 : rest);
      rest >>= 7;
    } while (rest > 0);
    packet.write(body);
    write(packet.toByteArray());
  }

  public void write(byte[] bytes) throws IOException {
    socket.getOutputStream().write(bytes);
  }

  /** Sends nothing more, and reads until the server closes too. */
  public boolean finish() throws IOException {
    socket.shutdownOutput();
    return isClosed();
  }

  /** The next packet, null at the end of the connection. */
  public Packet next() throws IOException {
    try {
      int first = in.readUnsignedByte();
      int length = 0;
      int digit;
      int shift = 0;
      do {
        digit = in.readUnsignedByte();
        length |= (digit & 127) << shift;
        shift += 7;
      } while (digit > 127);
      byte[] body = new byte[length];
      in.readFully(body);
      return new Packet(first, body);
    } catch (EOFException | SocketException end) {
      return null;
    }
  }

  /** The next packet of a kind; packets before it are kept for later. */
  public Packet until(int kind) throws IOException {
    Optional<Packet> kept = unread.stream().filter(each -> each.kind() == kind).findFirst();
    kept.ifPresent(unread::remove);
    Packet next = kept.isPresent() ? kept.get() : next();
    while (next != null && next.kind() != kind) {
      unread.add(next);
      next = next();
    }
    return next;
  }

  /** Subscribes and gives the code for the filter. */
  public int subscribe(String filter, int options) throws IOException {
    return subscribe(filter, options, new byte[0]);
  }

  public int subscribe(String filter, int options, byte[] properties) throws IOException {
    Body body = new Body().number(++ids, 2);
    if (version == 5) {
      body.raw((byte) properties.length).raw(properties);
    }
    send(0x82, body.text(filter).raw((byte) options).done());
    return until(SUBACK).last();
  }

  /** Subscribes to all with QoS 1 and gives the last code. */
  public int subscribe(String... filters) throws IOException {
    Body body = new Body().number(++ids, 2);
    if (version == 5) {
      body.raw((byte) 0);
    }
    for (String filter : filters) {
      body.text(filter).raw((byte) 1);
    }
    send(0x82, body.done());
    return until(SUBACK).last();
  }

  public int unsubscribe(String filter) throws IOException {
    Body body = new Body().number(++ids, 2);
    if (version == 5) {
      body.raw((byte) 0);
    }
    send(0xa2, body.text(filter).done());
    return until(UNSUBACK).last();
  }

  /** Publishes and waits for what the QoS promises; gives the first answer. */
  public Packet publish(String topic, String payload, int qos, boolean retain) throws IOException {
    return publish(topic, payload, qos, retain, new byte[0]);
  }

  public Packet publish(String topic, String payload, int qos, boolean retain, byte[] properties)
      throws IOException {
    Body body = new Body().text(topic);
    int id = ++ids;
    if (qos > 0) {
      body.number(id, 2);
    }
    if (version == 5) {
      body.raw((byte) properties.length).raw(properties);
    }
    send(0x30 | qos << 1 | (retain ? 1 : 0), body.raw(payload.getBytes(UTF_8)).done());
    if (qos == 0) {
      return null;
    }
    Packet first = until(qos == 1 ? PUBACK : PUBREC);
    if (qos == 2) {
      send(0x62, new Body().number(id, 2).done());
      until(0x70);
    }
    return first;
  }

  /** The next publish, acknowledged. */
  public Received receive() throws IOException {
    Received next = look();
    acknowledge(next);
    return next;
  }

  /** The next publish, not acknowledged. */
  public Received look() throws IOException {
    Packet packet = until(0x30);
    if (packet == null) {
      throw new EOFException("the server closed the connection");
    }
    byte[] body = packet.body();
    int length = packet.at(0) << 8 | packet.at(1);
    int at = 2 + length;
    int qos = packet.first() >> 1 & 3;
    int id = 0;
    if (qos > 0) {
      id = packet.at(at) << 8 | packet.at(at + 1);
      at += 2;
    }
    byte[] more = {};
    if (version == 5) {
      more = Arrays.copyOfRange(body, at + 1, at + 1 + packet.at(at));
      at += 1 + packet.at(at);
    }
    return new Received(
        new String(body, 2, length, UTF_8),
        new String(body, at, body.length - at, UTF_8),
        qos,
        (packet.first() & 1) == 1,
        (packet.first() & 8) == 8,
        id,
        more);
  }

  public void acknowledge(Received message) throws IOException {
    byte[] id = new Body().number(message.id(), 2).done();
    if (message.qos() == 1) {
      send(0x40, id);
    } else if (message.qos() == 2) {
      send(0x50, id);
      until(0x60);
      send(0x70, id);
    }
  }

  /** So many publishes as text, acknowledged. */
  public List<String> receive(int count) throws IOException {
    List<String> texts = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      texts.add(receive().text());
    }
    return texts;
  }

  /** Whether nothing is on its way: a ping is answered first. */
  public boolean hasNothing() throws IOException {
    send(0xc0);
    until(0xd0);
    return unread.isEmpty();
  }

  /** Whether the server closes the connection. */
  public boolean isClosed() throws IOException {
    try {
      Packet next = next();
      while (next != null && next.kind() != DISCONNECT) {
        next = next();
      }
      return next == null || next() == null;
    } catch (SocketTimeoutException open) {
      return false;
    }
  }

  /** Says good-bye and waits for the end. */
  public void leave() throws IOException {
    send(0xe0);
    isClosed();
    socket.close();
  }

  /** Breaks the connection off. */
  public void cut() throws IOException {
    socket.setSoLinger(true, 0);
    socket.close();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
