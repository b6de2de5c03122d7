// Keeps what the page shows fresh while somebody looks, and asks for nothing while it is hidden.

import { useEffect, useRef, useState } from './ui.js';

/** Repeats a task, never twice at a time; `pause` gives the milliseconds in between. Returns what ends it. */
export function repeat(task, pause) {
  let timer;
  let over = false;
  let running = false;
  const run = async () => {
    clearTimeout(timer);
    if (over || running || document.hidden) return;
    running = true;
    await task();
    running = false;
    if (!over && pause() < Infinity) timer = setTimeout(run, pause());
  };
  document.addEventListener('visibilitychange', run);
  run();
  return () => {
    over = true;
    clearTimeout(timer);
    document.removeEventListener('visibilitychange', run);
  };
}

/**
 * The latest result of a task: {data, error, busy, again}. The task starts again when one of `inputs` changes, and the
 * former data stay until then. `every` is milliseconds, Infinity for once, or a function of the data that gives them.
 */
export function usePolled(task, inputs, every = 3000) {
  const [state, setState] = useState({ busy: true });
  const [turn, setTurn] = useState(0);
  const latest = useRef();
  latest.current = { task, every };
  useEffect(() => {
    let current = true;
    let data;
    setState(last => ({ ...last, busy: true }));
    const end = repeat(async () => {
      try {
        data = await latest.current.task();
        if (current) setState({ data });
      } catch (error) {
        if (current) setState({ data, error });
      }
    }, () => (typeof latest.current.every === 'function' ? latest.current.every(data) : latest.current.every));
    return () => {
      current = false;
      end();
    };
  }, [...inputs, turn]);
  return { ...state, again: () => setTurn(last => last + 1) };
}

/** The pause between two requests that make the server look at so many things. */
export const pauseFor = things => Math.min(60_000, 3000 + 2 * (things || 0));

/** State outside of components. */
export class Store {
  #listeners = new Set();

  tell() {
    this.#listeners.forEach(listener => listener());
  }

  listen(listener) {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }
}

/** Draws a component again whenever a store has news. */
export function useStore(store) {
  const [, draw] = useState(0);
  useEffect(() => {
    draw(n => n + 1); // news between the first drawing and now
    return store.listen(() => draw(n => n + 1));
  }, []);
  return store;
}
