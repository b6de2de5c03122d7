"""Sockets that put what they carry into frames of WebSocket or S2. Not a case."""

import base64
import functools
import hashlib
import os
import re
import struct
import zlib

from edge_lib import sized

PERIOD = 1024
_CRC = list(range(256))
for _ in range(8):
    _CRC = [crc >> 1 ^ 0x82F63B78 * (crc & 1) for crc in _CRC]


@functools.cache
def payload(size):
    """Text that shrinks to about a sixth, also in the plain encoder below. It is the same for each size, so that its frames can be cached."""
    return b"".join(os.urandom(PERIOD // 2).hex().encode() * 8 for _ in range(size // (8 * PERIOD) + 1))[:size]


class Framed:
    """A subclass has encode(data), and decode(), which reads one frame."""

    def __init__(self, sock, unread=b""):
        self.sock, self.unread, self.compressed = sock, bytearray(unread), 0

    def __getattr__(self, name):
        return getattr(self.sock, name)

    def more(self):
        got = self.sock.recv(1 << 16)
        if not got:
            raise EOFError("the server has closed the connection")
        self.unread += got

    def exactly(self, count):
        while len(self.unread) < count:
            self.more()
        got = bytes(self.unread[:count])
        del self.unread[:count]
        return got

    def sendall(self, data):
        # Without its first line a large message is the same each time, and Python is slow to encode it.
        start = data.find(b"\r\n", 0, 200) + 2 if len(data) > 50_000 else 1
        self.sock.sendall(self.encode(data) if start == 1 else self.encode(data[:start]) + self.encode(data[start:]))

    def recv(self, _):
        """The content of a frame, whatever its size."""
        while not (data := self.decode()):
            pass
        return data


@functools.lru_cache(64)
def deflated(data):
    deflater = zlib.compressobj(1, wbits=-15)
    return (deflater.compress(data) + deflater.flush(zlib.Z_SYNC_FLUSH))[:-4]


class WebSocket(Framed):
    """Without a path it is the side that has accepted the connection."""

    def __init__(self, sock, path="/", deflate=False):
        super().__init__(sock)
        self.deflate, self.masks, self.inflater = deflate, bool(path), None
        common = "Upgrade: websocket\r\nConnection: Upgrade\r\n" + "Sec-WebSocket-Protocol: mqtt\r\n" * (path == "/mqtt")
        common += "Sec-WebSocket-Extensions: permessage-deflate; server_no_context_takeover; client_no_context_takeover\r\n" * deflate
        if path:
            key = base64.b64encode(os.urandom(16)).decode()
            sock.sendall(f"GET {path} HTTP/1.1\r\nHost: localhost\r\n{common}Sec-WebSocket-Key: {key}\r\nSec-WebSocket-Version: 13\r\n\r\n".encode())
        while b"\r\n\r\n" not in self.unread:
            self.more()
        head = self.exactly(self.unread.index(b"\r\n\r\n") + 4)
        assert (b"permessage-deflate" in head) == deflate and (not path or b" 101 " in head), head
        if not path:
            proof = hashlib.sha1(re.search(rb"(?i)Sec-WebSocket-Key: (\S+)", head)[1] + b"258EAFA5-E914-47DA-95CA-C5AB0DC85B11").digest()
            sock.sendall(f"HTTP/1.1 101 Switching Protocols\r\n{common}Sec-WebSocket-Accept: {base64.b64encode(proof).decode()}\r\n\r\n".encode())

    def encode(self, data):
        data, mask = deflated(data) if self.deflate else data, 128 * self.masks
        size = len(data)
        length = bytes([mask | size]) if size < 126 else struct.pack("!BH", mask | 126, size) if size < 1 << 16 else struct.pack("!BQ", mask | 127, size)
        return bytes([0x82 | 0x40 * self.deflate]) + length + bytes(4 * self.masks) + data  # a mask of zeros changes nothing

    def decode(self):
        first, second = self.exactly(2)
        size = second & 127 if second & 127 < 126 else int.from_bytes(self.exactly(2 if second & 127 == 126 else 8), "big")
        mask, data = self.exactly(4 * (second >> 7)), self.exactly(size)
        if mask:
            data = (int.from_bytes(data, "big") ^ int.from_bytes((mask * (size // 4 + 1))[:size], "big")).to_bytes(size, "big")
        if first & 8:
            return b""  # a control frame
        if first & 15:
            self.inflater = zlib.decompressobj(-15) if first & 0x40 else None
            self.compressed += bool(self.inflater)
        return self.inflater.decompress(data + b"\0\0\xff\xff" * (first >> 7)) if self.inflater else data


@functools.lru_cache(64)
def s2_chunk(data):
    """Large data is compressed: each 64 bytes are a literal, or a copy of those that came a PERIOD before."""
    crc = 0xFFFFFFFF
    for byte in data:
        crc = _CRC[crc & 255 ^ byte] ^ crc >> 8
    crc ^= 0xFFFFFFFF
    kind, body = 1, data
    if len(data) > 50_000:
        kind, body = 0, bytearray(sized(data)[:-len(data)])
        for at in range(0, len(data), 64):
            piece = data[at:at + 64]
            is_copy = at >= PERIOD and data.startswith(piece, at - PERIOD)
            body += struct.pack("<BH", len(piece) - 1 << 2 | 2, PERIOD) if is_copy else bytes([60 << 2, len(piece) - 1]) + piece
    return struct.pack("<II", kind | len(body) + 4 << 8, (crc >> 15 | crc << 17) + 0xA282EAD8 & 0xFFFFFFFF) + body


def s2_block(block):
    """What a compressed block stands for."""
    out, offset, at = bytearray(), 0, next(n for n, byte in enumerate(block) if byte < 128) + 1

    def number(size):
        nonlocal at
        at += size
        return int.from_bytes(block[at - size:at], "little")

    while at < len(block):
        tag = number(1)
        kind, length = tag & 3, (tag >> 2) + 1
        if kind == 0:
            length = length if length <= 60 else number(length - 60) + 1
            out += block[at:at + length]
            at += length
            continue
        if kind > 1:
            offset = number(2 * kind - 2)
        elif near := tag >> 5 << 8 | number(1):
            offset, length = near, (tag >> 2 & 7) + 4
        else:  # the last offset again
            code = tag >> 2 & 7
            length = 4 + (code if code < 5 else number(code - 4) + (4, 1 << 8, 1 << 16)[code - 5])
        source = out[len(out) - offset:len(out) - offset + length]
        out += (source * (length // len(source) + 1))[:length]
    return bytes(out)


class S2(Framed):
    def __init__(self, sock, unread=b""):
        super().__init__(sock, unread)
        sock.sendall(b"\xff\x06\0\0S2sTwO")

    encode = staticmethod(s2_chunk)

    def decode(self):
        head = self.exactly(4)
        body = self.exactly(int.from_bytes(head[1:], "little"))[4:]
        self.compressed += head[0] == 0
        return s2_block(body) if head[0] == 0 else body if head[0] == 1 else b""
