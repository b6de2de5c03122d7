// Reads the messages of a stream with single gets, which leave no consumer behind.

import { Message } from './nats.js';

const NO_MESSAGE = 10037;
const MAX_GETS = 32;
const MAX_GET_BYTES = 32 * 2 ** 20;

export function fromBase64(text = '') {
  const letters = atob(text);
  const bytes = new Uint8Array(letters.length);
  for (let i = 0; i < bytes.length; i++) bytes[i] = letters.charCodeAt(i);
  return bytes;
}

/** The first value of a header, whose name may be in any case. */
export const header = (message, name) => message.headers.find(([own]) => own.toLowerCase() === name.toLowerCase())?.[1] ?? '';

/** The message that a request of STREAM.MSG.GET finds, or null. */
export async function getMessage(client, stream, request) {
  try {
    const { message: { subject, data, hdrs, seq, time } } = await client.api('STREAM.MSG.GET.' + stream, request);
    // JavaScript would round it, and a delete would hit another message.
    if (!Number.isSafeInteger(seq)) throw new Error('The dashboard cannot show messages with sequences above 2^53. Use the nats CLI.');
    return Object.assign(new Message(subject, '', fromBase64(data), hdrs && fromBase64(hdrs)), { seq, time });
  } catch (error) {
    if (error.code === NO_MESSAGE) return null;
    throw error;
  }
}

/** The sequence of the first message at a time or later; the next one to come if there is none. */
export async function sequenceAt(client, stream, time, subject) {
  const { state } = await client.api('STREAM.INFO.' + stream);
  const message = await getMessage(client, stream, { start_time: time.toISOString(), next_by_subj: subject || undefined });
  return message?.seq ?? state.last_seq + 1;
}

/** Up to `limit` messages of a subject from a sequence on, oldest first. */
export async function readForward(client, stream, subject, from, limit) {
  const found = [];
  for (let seq = from; found.length < limit; seq = found.at(-1).seq + 1) {
    const message = await getMessage(client, stream, { seq, next_by_subj: subject });
    if (!message) break;
    found.push(message);
  }
  return found;
}

/**
 * The last `limit` messages of a subject from `first` to before `end`, newest first. The API only searches forward, so
 * this halves the range: some two requests for each message, however far apart they are.
 */
export async function readBackward(client, stream, subject, first, end, limit) {
  const next = seq => getMessage(client, stream, { seq, next_by_subj: subject });
  const within = async (from, to, wanted) => {
    if (from >= to || wanted <= 0) return [];
    const oldest = await next(from);
    if (!oldest || oldest.seq >= to) return [];
    const middle = Math.floor((oldest.seq + 1 + to) / 2);
    const newer = await within(middle, to, wanted);
    const older = await within(oldest.seq + 1, middle, wanted - newer.length);
    return [...newer, ...older, oldest].slice(0, wanted);
  };
  // Without a filter and gaps, one round trip finds them all.
  const from = Math.max(1, first, end - limit);
  const probes = await Promise.all(Array.from({ length: Math.max(0, end - from) }, (_, i) => next(end - 1 - i)));
  const newest = probes.filter((message, i) => message?.seq === end - 1 - i);
  return [...newest, ...await within(Math.max(1, first), from, limit - newest.length)];
}

/** The messages of a subject from `first` to `last`, oldest first unless `backward`. Throws once the signal is aborted. */
export async function* scan(client, stream, subject, { first, last, backward }, signal) {
  // The answers must fit in max_pending, or the server would close the page as a slow consumer.
  const atOnce = Math.max(1, Math.min(MAX_GETS, Math.floor(MAX_GET_BYTES / client.info.max_payload)));
  for (let low = Math.max(1, first), high = last; low <= high;) {
    signal.throwIfAborted();
    const length = Math.min(atOnce, high - low + 1);
    const from = backward ? high - length + 1 : low;
    const answers = await Promise.all(Array.from({ length }, (_, i) => getMessage(client, stream, { seq: from + i, next_by_subj: subject })));
    let part = [...new Map(answers.filter(one => one && one.seq <= high).map(one => [one.seq, one])).values()].sort((a, b) => (backward ? b.seq - a.seq : a.seq - b.seq));
    if (backward && !part.length) part = await readBackward(client, stream, subject, low, from, 1);
    if (!part.length) return;
    if (backward) high = Math.min(from, part.at(-1).seq) - 1;
    else low = part.at(-1).seq + 1;
    for (const message of part) {
      signal.throwIfAborted();
      yield message;
    }
  }
}
