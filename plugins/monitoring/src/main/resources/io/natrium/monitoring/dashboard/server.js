// The documents of the server: asked for while somebody looks, and not while the page is hidden.

const { useEffect, useState, useRef } = preactHooks;

const PATIENCE = 10_000;
const MOST_SAMPLES = 450; // a quarter of an hour

/** A document; throws its text if the server refuses. */
export async function read(path) {
  const answer = await fetch(path, { signal: AbortSignal.timeout(PATIENCE) });
  const text = await answer.text();
  if (!answer.ok && !path.startsWith('healthz')) throw new Error(text.trim() || answer.statusText);
  return JSON.parse(text);
}

/** Repeats a task that may take a while, never twice at a time; returns what ends it. */
function repeat(task, every) {
  let timer;
  let over = false;
  const run = async () => {
    if (!document.hidden) await task();
    if (!over) timer = setTimeout(run, every);
  };
  const wake = () => {
    if (!document.hidden) {
      clearTimeout(timer);
      timer = setTimeout(run, 0);
    }
  };
  document.addEventListener('visibilitychange', wake);
  run();
  return () => {
    over = true;
    clearTimeout(timer);
    document.removeEventListener('visibilitychange', wake);
  };
}

/** A document that is kept fresh: {data, error, again}. */
export function useDocument(path, every = 3000) {
  const [state, setState] = useState({});
  const [turn, setTurn] = useState(0);
  useEffect(() => {
    let current = true;
    if (!path) return undefined;
    const end = repeat(async () => {
      try {
        const data = await read(path);
        if (current) setState({ path, data });
      } catch (error) {
        if (current) setState(last => ({ path, data: last.path === path ? last.data : undefined, error }));
      }
    }, every);
    return () => {
      current = false;
      end();
    };
  }, [path, every, turn]);
  return { ...state, again: () => setTurn(turn + 1) };
}

/** Turns counters into rates, by key, from one look to the next. */
export class Rates {
  #last = new Map();
  #trends = new Map();

  /** Per second since the former look; 0 at the first. */
  of(key, value, time = Date.now()) {
    const last = this.#last.get(key);
    if (last && (time - last.time < 400 || last.value === value && last.time === time)) return last.rate;
    const rate = last ? Math.max(0, (value - last.value) * 1000 / (time - last.time)) : 0;
    this.#last.set(key, { value, time, rate });
    if (last) this.#trends.set(key, [...this.trend(key), rate].slice(-40));
    return rate;
  }

  /** The latest rates, oldest first. */
  trend(key) {
    return this.#trends.get(key) ?? [];
  }
}

/** Rates that live as long as a view. */
export const useRates = () => {
  const rates = useRef(null);
  return (rates.current ??= new Rates());
};

/** What the server does, since the page was opened. */
class Live {
  varz = null;
  error = null;
  health = null;
  times = [];
  series = { inMsgs: [], outMsgs: [], inBytes: [], outBytes: [], connections: [], subscriptions: [], cpu: [], mem: [] };
  #rates = new Rates();
  #listeners = new Set();

  start() {
    repeat(() => this.#look(), 2000);
    repeat(async () => {
      this.health = await read('healthz?details=true&consumers=true').catch(() => null);
      this.#tell();
    }, 6000);
  }

  async #look() {
    try {
      const varz = await read('varz');
      const now = Date.parse(varz.now);
      const first = !this.varz || this.varz.server_id !== varz.server_id;
      const sample = {
        connections: varz.connections, subscriptions: varz.subscriptions, cpu: varz.cpu, mem: varz.mem,
        inMsgs: this.#rates.of('im' + varz.start, varz.in_msgs, now),
        outMsgs: this.#rates.of('om' + varz.start, varz.out_msgs, now),
        inBytes: this.#rates.of('ib' + varz.start, varz.in_bytes, now),
        outBytes: this.#rates.of('ob' + varz.start, varz.out_bytes, now),
      };
      this.varz = varz;
      this.error = null;
      if (!first) this.#add(now / 1000, sample);
    } catch (error) {
      this.error = error;
    }
    this.#tell();
  }

  #add(time, sample) {
    this.times = [...this.times, time].slice(-MOST_SAMPLES);
    for (const name in this.series) {
      this.series[name] = [...this.series[name], sample[name]].slice(-MOST_SAMPLES);
    }
  }

  #tell() {
    this.#listeners.forEach(listener => listener());
  }

  listen(listener) {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }
}

export const live = new Live();

/** Draws a component again whenever there is news. */
export function useLive() {
  const [, draw] = useState(0);
  useEffect(() => live.listen(() => draw(n => n + 1)), []);
  return live;
}
