// A message with its payload as raw text, JSON, hex, Base64 or a binary format. No view changes a value.

import { DECODERS, hexOf, isText, textOf } from './binary.js';
import { Fragment, h, useMemo, useState } from './ui.js';
import { bytes, moment, whole } from './format.js';
import { indent, isJson } from './json.js';

const SHORT = { Raw: 4096, JSON: 4096, Hex: 512, Base64: 3 << 10, Protobuf: 4096, MessagePack: 4096 };
const LONG = { Raw: 1 << 20, JSON: 1 << 17, Hex: 1 << 16, Base64: 3 << 16, Protobuf: 1 << 20, MessagePack: 1 << 20 };
const ONE_LINE = 160;
const TOKENS = /("[^"\\]*(?:\\.[^"\\]*)*")(\s*:)?|\b(true|false|null)\b|(-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?)/g;
const lenient = new TextDecoder('utf-8', { ignoreBOM: true });

export function download(name, data) {
  const href = URL.createObjectURL(new Blob([data], { type: 'application/octet-stream' }));
  Object.assign(document.createElement('a'), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

function hex(data) {
  const rows = [];
  for (let at = 0; at < data.length; at += 16) {
    const row = [...data.subarray(at, at + 16)];
    const text = row.map(byte => (byte > 31 && byte < 127 ? String.fromCharCode(byte) : '·')).join('');
    rows.push(`${at.toString(16).padStart(6, '0')}  ${hexOf(row, ' ').padEnd(49)}${text}`);
  }
  return rows.join('\n');
}

/** JSON with its names, texts and numbers told apart. */
function colored(json) {
  const parts = [];
  let from = 0;
  for (const token of json.matchAll(TOKENS)) {
    const [all, text, colon, word] = token;
    parts.push(json.slice(from, token.index), h('span', { class: text ? (colon ? 'name' : 'string') : word ? 'word' : 'digits' }, text ?? all), colon ?? '');
    from = token.index + all.length;
  }
  return [...parts, json.slice(from)];
}

/** The content in a view, and whether it is cut at `max`. */
function content(data, view, max) {
  if (view === 'Hex') return [hex(data.subarray(0, max)), data.length > max];
  if (view === 'Base64') return [btoa(Array.from(data.subarray(0, max), byte => String.fromCharCode(byte)).join('')), data.length > max];
  const raw = view in DECODERS ? DECODERS[view](data) ?? `This is not ${view}, or is too large to decode.` : lenient.decode(data);
  const text = view === 'JSON' && raw.length > ONE_LINE ? indent(raw) : raw;
  return [view === 'JSON' ? colored(text.slice(0, max)) : text.slice(0, max), text.length > max];
}

function viewsOf(data) {
  const text = textOf(data);
  if (text !== null && isJson(text)) return ['JSON', 'Raw', 'Hex'];
  // Protobuf whose first field is a string begins with a line feed, and may be all text.
  const binary = isText(data) && data[0] !== 10 ? [] : ['Base64', ...Object.keys(DECODERS)];
  return [...(text === null ? ['Hex', 'Raw'] : ['Raw', 'Hex']), ...binary];
}

/** The start of a payload, for a line of a table. */
export function preview(data) {
  const start = data.subarray(0, ONE_LINE);
  const text = lenient.decode(start);
  return /[^\P{Cc}\s]|\ufffd./su.test(text) ? hexOf(start, ' ') : text;
}

/** Its children are further buttons. */
export function Payload({ message: { payload, headers }, file = 'payload', children }) {
  const views = useMemo(() => viewsOf(payload), [payload]);
  const [chosen, setView] = useState('');
  const [long, setLong] = useState(false);
  const view = views.includes(chosen) ? chosen : views[0];
  const [shown, cut] = useMemo(() => content(payload, view, (long ? LONG : SHORT)[view]), [payload, view, long]);
  return h(Fragment, {},
    headers.length > 0 && h('pre', { class: 'head' }, headers.map(pair => pair.join(': ')).join('\n')),
    payload.length ? h('pre', { class: 'payload ' + view.toLowerCase() }, shown) : h('small', {}, 'no payload'),
    h('div', { class: 'tools' },
      payload.length > 0 && [
        h('span', { class: 'switch', role: 'group', 'aria-label': 'View' }, views.map(name =>
          h('button', { key: name, type: 'button', class: name === view ? 'on' : '', 'aria-pressed': name === view, onClick: () => setView(name) }, name))),
        cut && (long ? h('small', {}, 'Cut here. The download has all of it.') : h('button', { type: 'button', class: 'small', onClick: () => setLong(true) }, 'Show more')),
        h('button', { type: 'button', class: 'small', onClick: () => download(file, payload) }, 'Download'),
      ],
      children));
}

/** A message as an item of a list. */
export const MessageItem = ({ message, file, children }) => h('li', {},
  h('header', {}, message.seq && h('b', {}, '#' + whole(message.seq)), h('code', {}, message.subject),
    h('time', {}, moment(message.time)), h('small', {}, bytes(message.payload.length))),
  h(Payload, { message, file }, children));
