// Searches the messages of a stream by payload and header. It reads them with the user's own gets, so the server applies
// the read permissions and no consumer moves.

import { Trouble, h, useEffect, useRef, useState } from './ui.js';
import { plural, whole } from './format.js';
import { getMessage, scan, sequenceAt } from './stored.js';
import { usePolled } from './poll.js';

/** A search pauses at the first of these. */
const MAX_MATCHES = 25;
const MAX_MESSAGES = 10_000;
const MAX_BYTES = 64 * 2 ** 20;
const MAX_MILLIS = 30_000;

const DRAWN_EVERY = 200;
const ENDINGS = { running: 'Searching…', paused: 'There is more to search.', stopped: 'Stopped.', failed: 'The search is incomplete.', complete: 'The search is complete.' };
const decoder = new TextDecoder();

const folded = text => text.normalize().toLowerCase();

/** `header` is "Name: part of the value", or a part of any name or value. */
function matcher({ text, header }) {
  const [part, line] = [folded(text), folded(header)];
  const colon = line.indexOf(':');
  const fits = ([name, value]) => name.includes(line) || value.includes(line)
    || (colon > 0 && name === line.slice(0, colon).trim() && value.includes(line.slice(colon + 1).trim()));
  // Many JSON encoders write é as \u00e9.
  const unescaped = json => json.replace(/\\u([\da-f]{4})/gi, (_, code) => String.fromCharCode(parseInt(code, 16)));
  const has = payload => folded(payload).includes(part) || (payload.includes('\\u') && folded(unescaped(payload)).includes(part));
  return message => (!line || message.headers.some(pair => fits(pair.map(folded)))) && (!part || has(decoder.decode(message.payload)));
}

/** Goes on behind the sequence `found.at`, adds to `found`, and returns how it ended. */
async function search(client, stream, query, found, signal) {
  const { state } = await client.api('STREAM.INFO.' + stream);
  found.last = found.at && !query.time && !query.from ? found.last : state.last_seq;
  const start = query.time ? await sequenceAt(client, stream, new Date(query.time), query.subject) : query.from;
  const range = start
    ? { first: found.at ? found.at + 1 : start, last: state.last_seq }
    : { first: state.first_seq, last: found.at ? found.at - 1 : state.last_seq, backward: true };
  const matches = matcher(query);
  const end = { read: found.read + MAX_MESSAGES, time: Date.now() + MAX_MILLIS };
  let size = 0;
  for await (const message of scan(client, stream, query.subject || '>', range, signal)) {
    if (found.messages.length === MAX_MATCHES || found.read === end.read || size >= MAX_BYTES || Date.now() > end.time) return 'paused';
    if (matches(message)) {
      found.messages = [...found.messages, message];
      found.matches++;
    }
    size += message.payload.length;
    found.read++;
    found.at = message.seq;
  }
  return 'complete';
}

/** One search, which runs while it is shown. `list` draws the matches, which are looked up again when `removals` changes. */
export function SearchResults({ client, stream, query, list, removals, last }) {
  const [shown, setShown] = useState({ phase: 'running', messages: [], matches: 0, read: 0 });
  const running = useRef();
  const isFull = shown.messages.length === MAX_MATCHES;
  const run = () => {
    const { signal } = (running.current = new AbortController());
    const found = { ...shown, messages: isFull ? [] : shown.messages };
    const show = (phase, error) => signal.aborted || setShown({ ...found, phase, error });
    const timer = setInterval(() => show('running'), DRAWN_EVERY);
    show('running');
    search(client, stream, query, found, signal).finally(() => clearInterval(timer)).then(show, error => show('failed', error));
  };
  const stop = () => {
    running.current.abort();
    setShown(last => ({ ...last, phase: 'stopped' }));
  };
  useEffect(() => {
    run();
    return () => running.current.abort();
  }, []);
  const { phase, messages, matches, read, at, error } = shown;
  const { data: gone = [] } = usePolled(async () => {
    const stored = await Promise.all(messages.map(({ seq }) => getMessage(client, stream, { seq })));
    return messages.filter((message, i) => stored[i]?.time !== message.time);
  }, [removals, phase], Infinity);
  const changes = [gone.length > 0 && ` ${whole(gone.length)} of them ${gone.length === 1 ? 'is' : 'are'} gone.`,
    phase !== 'running' && last > shown.last && ` ${plural(last - shown.last, 'newer message')} not searched.`].filter(Boolean).join('');
  const reach = at ? `, ${query.from || query.time ? 'up' : 'back'} to #${whole(at)}` : '';
  return [
    h('p', { class: 'scope' }, h('span', { role: 'status' }, `${whole(matches)} found in ${plural(read, 'message')}${reach}. ${ENDINGS[phase]}${changes}`),
      phase === 'running' ? h('button', { onClick: stop }, 'Stop') : phase !== 'complete' && h('button', { onClick: run }, isFull ? 'Next matches' : 'Continue')),
    h(ReadTrouble, { error }),
    list(messages.filter(message => !gone.includes(message))),
  ];
}

export const ReadTrouble = ({ error }) =>
  [h(Trouble, { error }), /no permission to read/.test(error?.message ?? '') && h('p', { class: 'hint' }, 'Enter a subject that this user may read.')];
