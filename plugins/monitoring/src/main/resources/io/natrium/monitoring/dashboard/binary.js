// Protobuf and MessagePack as text, without a schema. Each decoder gives null unless all bytes fit its format.

const MAX_BYTES = 1 << 17;
const MAX_DEPTH = 32;
const MAX_FIELD = 2n ** 29n - 1n;
const strict = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Null unless the bytes are UTF-8. */
export function textOf(data) {
  try {
    return strict.decode(data);
  } catch {
    return null;
  }
}

export const isText = data => !data.some(byte => byte < 32 && byte !== 9 && byte !== 10 && byte !== 13) && textOf(data) !== null;

export const hexOf = (data, separator = '') => Array.from(data, byte => byte.toString(16).padStart(2, '0')).join(separator);

class Mismatch extends Error {}

function expect(condition) {
  if (!condition) throw new Mismatch();
}

class Reader {
  constructor(data) {
    this.rest = data;
  }

  take(length) {
    expect(length <= this.rest.length);
    const taken = this.rest.subarray(0, Number(length));
    this.rest = this.rest.subarray(taken.length);
    return taken;
  }

  unsigned(length) {
    return this.take(length).reduce((value, byte) => value << 8n | BigInt(byte), 0n);
  }

  varint() {
    const length = this.rest.subarray(0, 10).findIndex(byte => byte < 128) + 1;
    expect(length);
    return this.take(length).reduceRight((value, byte) => value << 7n | BigInt(byte & 127), 0n);
  }

  view(length) {
    return new DataView(Uint8Array.from(this.take(length)).buffer);
  }
}

function decode(data, read, depth) {
  if (!data.length || data.length > MAX_BYTES) return null;
  const reader = new Reader(data);
  try {
    const text = read(reader, depth);
    return reader.rest.length ? null : text;
  } catch (error) {
    if (error instanceof Mismatch) return null;
    throw error;
  }
}

const block = (open, lines, close) => (lines ? `${open}\n  ${lines.replaceAll('\n', '\n  ')}\n${close}` : open + close);

function fieldValue(reader, type, depth) {
  if (type === 0n) return reader.varint();
  if (type === 1n || type === 5n) return '0x' + hexOf([...reader.take(type === 1n ? 8 : 4)].reverse());
  expect(type === 2n);
  const data = reader.take(reader.varint());
  if (isText(data)) return JSON.stringify(textOf(data));
  const nested = decode(data, fields, depth + 1);
  return nested ? block('{', nested, '}') : `<${hexOf(data)}>`;
}

function fields(reader, depth) {
  expect(depth < MAX_DEPTH);
  const lines = [];
  while (reader.rest.length) {
    const tag = reader.varint();
    expect(tag >> 3n > 0n && tag >> 3n <= MAX_FIELD);
    lines.push(`${tag >> 3n}: ${fieldValue(reader, tag & 7n, depth)}`);
  }
  return lines.join('\n');
}

function packed(reader, depth) {
  expect(depth < MAX_DEPTH);
  const [type] = reader.take(1);
  const next = () => packed(reader, depth + 1);
  const several = (length, item) => {
    expect(length <= reader.rest.length);
    return Array.from({ length: Number(length) }, item).join(',\n');
  };
  const map = length => block('{', several(length, () => `${next()}: ${next()}`), '}');
  const array = length => block('[', several(length, next), ']');
  const extension = length => `extension ${reader.view(1).getInt8(0)} <${hexOf(reader.take(length))}>`;
  const string = length => {
    const text = textOf(reader.take(length));
    expect(text !== null);
    return JSON.stringify(text);
  };
  // Each type of a family is twice as wide as the one before.
  const width = first => 1 << (type - first);
  expect(type !== 0xc1);
  if (type < 0x80) return String(type);
  if (type < 0x90) return map(type & 15);
  if (type < 0xa0) return array(type & 15);
  if (type < 0xc0) return string(type & 31);
  if (type < 0xc4) return String(type === 0xc0 ? null : type === 0xc3);
  if (type < 0xc7) return `<${hexOf(reader.take(reader.unsigned(width(0xc4))))}>`;
  if (type < 0xca) return extension(reader.unsigned(width(0xc7)));
  if (type < 0xcc) return String(type === 0xca ? reader.view(4).getFloat32(0) : reader.view(8).getFloat64(0));
  if (type < 0xd0) return String(reader.unsigned(width(0xcc)));
  if (type < 0xd4) return String(BigInt.asIntN(8 * width(0xd0), reader.unsigned(width(0xd0))));
  if (type < 0xd9) return extension(width(0xd4));
  if (type < 0xdc) return string(reader.unsigned(width(0xd9)));
  if (type < 0xde) return array(reader.unsigned(2 * width(0xdc)));
  return type < 0xe0 ? map(reader.unsigned(2 * width(0xde))) : String(type - 256);
}

export const DECODERS = { Protobuf: data => decode(data, fields, 0), MessagePack: data => decode(data, packed, 0) };
