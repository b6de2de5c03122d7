// Durations such as 7d and sizes such as 10GB, which the JetStream API takes only as nanoseconds and bytes.

import { encode, isObject, narrowed } from './json.js';

export const DURATIONS = /^(max_age|duplicate_window|subject_delete_marker_ttl|ack_wait|idle_heartbeat|inactive_threshold|max_expires|priority_timeout|backoff)$/;
export const SIZES = /^max_(bytes|msg_size)$/;
const COUNTS = /^(max_(msgs|msgs_per_subject|consumers|deliver|ack_pending|waiting|batch)|num_replicas|first_seq|opt_start_seq|rate_limit_bps)$/;

const SECOND = 1_000_000_000n;
const DAY = 86_400n * SECOND;
const WRITTEN = { d: DAY, h: 3600n * SECOND, m: 60n * SECOND, s: SECOND, ms: 1_000_000n, us: 1000n, ns: 1n };
const NANOS = { ...WRITTEN, 'µs': 1000n, w: 7n * DAY, M: 30n * DAY, y: 365n * DAY };
const PART = /(\d{1,19}(?:\.\d{1,9})?) ?(ns|us|µs|ms|[smhdwMy])/g;

function times(decimal, unit) {
  const [whole, fraction = ''] = decimal.split('.');
  return BigInt(whole + fraction) * unit / 10n ** BigInt(fraction.length);
}

function int64(name, text, value) {
  if (value >= 2n ** 63n) throw new Error(`${name}: ${text} is too large.`);
  return narrowed(value);
}

/** Nanoseconds. `name` is that of the field, for the error. */
export function parseDuration(name, text) {
  if (text.trim() === '0') return 0;
  if (!text.trim() || text.replace(PART, '').trim()) throw new Error(`${name}: ${encode(text)} is not a duration such as 30s, 1h30m or 7d.`);
  return int64(name, text, [...text.matchAll(PART)].reduce((sum, [, amount, unit]) => sum + times(amount, NANOS[unit]), 0n));
}

/** Bytes, in steps of 1024. */
export function parseSize(name, text) {
  if (text.trim() === '-1') return -1;
  const [, amount, prefix = 'B'] = /^(\d{1,19}(?:\.\d{1,9})?) ?(?:([KMGTP])I?)?B?$/.exec(text.trim().toUpperCase()) ?? [];
  if (!amount) throw new Error(`${name}: ${encode(text)} is not a size such as 512KB or 10GB.`);
  return int64(name, text, times(amount, 1024n ** BigInt('BKMGTP'.indexOf(prefix))));
}

function exactDuration(nanos) {
  let left = BigInt(nanos);
  return Object.entries(WRITTEN).map(([unit, length]) => {
    const amount = left / length;
    left %= length;
    return amount ? amount + unit : '';
  }).join('');
}

const mapped = (config, convert) => Object.fromEntries(Object.entries(config).map(([name, value]) => {
  if (name === 'consumer_limits' && isObject(value)) return [name, mapped(value, convert)];
  return [name, name === 'backoff' && Array.isArray(value) ? value.map(one => convert(name, one)) : convert(name, value)];
}));

/** A configuration with its durations as text. Nothing is rounded. */
export const forPeople = config => mapped(config, (name, value) => (DURATIONS.test(name) && value > 0 ? exactDuration(value) : value));

/** A configuration as the API takes it. Throws for a number that the server would not read. */
export function forApi(config) {
  if (!isObject(config)) throw new Error('The configuration must be a JSON object.');
  const result = mapped(config, (name, value) => {
    const parse = DURATIONS.test(name) ? parseDuration : SIZES.test(name) && parseSize;
    if (parse && typeof value === 'string') return parse(name, value);
    const isWhole = value === null || typeof value === 'bigint' || Number.isInteger(value);
    if ((parse || COUNTS.test(name)) && !isWhole) throw new Error(`${name}: ${encode(value)} is not a whole number.`);
    return value;
  });
  if (result.max_age > 0 && result.duplicate_window > result.max_age) throw new Error('duplicate_window must not be longer than max_age.');
  return result;
}
