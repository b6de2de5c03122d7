// The documents of the server that has sent this page, and its last hour.

import { Store, repeat, usePolled, useStore } from './poll.js';
import { parse } from './json.js';
import { setServerTime } from './format.js';
import { useRef } from './ui.js';

const PATIENCE = 10_000;
const KEPT_MILLIS = 3_600_000;

/** A document; throws its text if the server refuses. */
export async function read(path, options = {}) {
  const query = new URLSearchParams(Object.entries(options).filter(([, value]) => value)).toString();
  const answer = await fetch(query ? `${path}?${query}` : path, { signal: AbortSignal.timeout(PATIENCE) });
  const text = await answer.text();
  if (!answer.ok && !path.startsWith('healthz')) throw new Error(text.trim() || answer.statusText);
  return parse(text);
}

/** A document that is kept fresh: {data, error, again}. */
export const useDocument = (path, every = 3000) => usePolled(() => (path ? read(path) : undefined), [path], path ? every : Infinity);

/** Turns counters into rates, by key, from one look to the next. */
export class Rates {
  static #MAX_KEYS = 2000;
  #seen = new Map();

  /** Per second since the former look; null at the first. */
  of(key, value, time) {
    const last = this.#seen.get(key);
    if (last && time - last.time < 400) return last.rate;
    const rate = last ? Math.max(0, (value - last.value) * 1000 / (time - last.time)) : null;
    this.#seen.delete(key);
    this.#seen.set(key, { value, time, rate, trend: last ? [...last.trend, rate].slice(-40) : [] });
    if (this.#seen.size > Rates.#MAX_KEYS) this.#seen.delete(this.#seen.keys().next().value);
    return rate;
  }

  /** The latest rates, oldest first. */
  trend(key) {
    return this.#seen.get(key)?.trend ?? [];
  }
}

/** Rates that live as long as a view. */
export const useRates = () => {
  const rates = useRef(null);
  return (rates.current ??= new Rates());
};

const COUNTERS = { inMsgs: 'in_msgs', outMsgs: 'out_msgs', inBytes: 'in_bytes', outBytes: 'out_bytes' };
const GAUGES = ['connections', 'subscriptions', 'cpu', 'mem'];

/** What the server does. Its own history fills the time before the page was opened, and while it was hidden. */
class Live extends Store {
  varz = null;
  error = null;
  health = null;
  /** The servers that this one has had a route to: {name, connected, last_seen}. */
  peers = [];
  times = [];
  series = {};
  #samples = [];

  start() {
    this.#derive();
    repeat(() => this.#look(), () => 2000);
    repeat(async () => {
      this.health = await read('healthz?details=true&consumers=true&disk=true').catch(() => null);
      this.tell();
    }, () => 6000);
  }

  get inCluster() {
    return Boolean(this.varz?.cluster?.name || this.varz?.gateway?.name || this.varz?.remotes);
  }

  get hasJetStream() {
    return Boolean(this.varz?.jetstream?.stats);
  }

  async #look() {
    try {
      const varz = await read('varz');
      if (varz.server_id !== this.varz?.server_id) this.#samples = [];
      const since = this.#samples.at(-1)?.time ?? 0;
      const time = Date.parse(varz.now);
      setServerTime(time);
      const history = await read('historyz', { since });
      // Two samples that are close together would give a rate that is mostly noise.
      const missed = history.samples.filter(one => one.time > since + 3000 && one.time < time - 1000);
      const own = Object.fromEntries([...Object.values(COUNTERS), ...GAUGES].map(name => [name, varz[name]]));
      const taken = time - since < 500 ? [] : [{ ...own, time }];
      this.#samples = [...this.#samples, ...missed, ...taken].filter(one => one.time >= time - KEPT_MILLIS);
      Object.assign(this, { varz, peers: history.servers, error: null });
      this.#derive();
    } catch (error) {
      this.error = error;
    }
    this.tell();
  }

  #derive() {
    const all = this.#samples;
    const shown = all.slice(1);
    this.times = shown.map(one => one.time / 1000);
    for (const [name, field] of Object.entries(COUNTERS)) {
      this.series[name] = shown.map((one, i) => Math.max(0, (one[field] - all[i][field]) * 1000 / (one.time - all[i].time)));
    }
    for (const name of GAUGES) this.series[name] = shown.map(one => one[name]);
  }
}

export const live = new Live();

export const useLive = () => useStore(live);
