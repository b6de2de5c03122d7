// What the page has seen of the streams and consumers that were looked at last.

const KEPT_SECONDS = 3600;
const MAX_KEYS = 20;

const histories = new Map();

/** Adds those samples {time, …} that are a second or more apart from those of a key, and returns all. */
export function record(key, samples) {
  const all = (histories.get(key) ?? []).filter(one => one.time > samples.at(-1).time - KEPT_SECONDS);
  for (const one of samples) if (all.every(known => Math.abs(known.time - one.time) >= 1)) all.push(one);
  all.sort((a, b) => a.time - b.time);
  histories.delete(key);
  histories.set(key, all);
  if (histories.size > MAX_KEYS) histories.delete(histories.keys().next().value);
  return all;
}
