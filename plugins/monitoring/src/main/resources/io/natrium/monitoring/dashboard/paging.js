// One page of a list that several servers hold a part of.

import { h, useRemembered } from './ui.js';
import { plural, serverName, whole } from './format.js';

/**
 * Asks each source, {key, name, fetch(offset, limit)}, for the rows from its offset on, and merges them. `next` has
 * the offsets of the following page, so that a late page costs no more than the first.
 */
export async function mergedPage(sources, offsets, limit, compare) {
  const results = await Promise.allSettled(sources.map(source => source.fetch(offsets[source.key] ?? 0, limit)));
  const answers = results.flatMap((result, i) => (result.value ? [{ ...result.value, key: sources[i].key }] : []));
  const failed = results.flatMap((result, i) => (result.reason ? [`${serverName(sources[i].name)}: ${why(result.reason)}`] : []));
  if (failed.length && !answers.length) throw results[0].reason;
  const queues = answers.map(answer => ({ key: answer.key, rows: [...answer.rows] }));
  const next = { ...offsets };
  const rows = [];
  for (let open; rows.length < limit && (open = queues.filter(queue => queue.rows.length)).length;) {
    const first = open.reduce((a, b) => (compare(b.rows[0], a.rows[0]) < 0 ? b : a));
    const row = first.rows.shift();
    next[first.key] = (next[first.key] ?? 0) + 1;
    if (!rows.some(other => other.key === row.key)) rows.push(row); // two report a stream while its leader changes
  }
  return { rows, next, failed, answers, total: sum(answers, 'total') };
}

const why = error => (error.noResponders ? 'it has just stopped.' : error.message);

export const sum = (all, field) => all.reduce((total, one) => total + (one[field] ?? 0), 0);

/** The pages that were passed, each as its offsets. It starts again when `query` changes. */
export function usePages(query) {
  const [state, setState] = useRemembered('pages', { query, passed: [] });
  if (state.query !== query) Object.assign(state, { query, passed: [] });
  const { passed } = state;
  return {
    number: passed.length,
    offsets: passed.at(-1) ?? {},
    back: () => setState({ query, passed: passed.slice(0, -1) }),
    forward: next => setState({ query, passed: [...passed, next] }),
  };
}

/** The title of a list that has deleted entries too. They are told apart only if `rows` are all. */
export function countWithDeleted(total, rows, isDeleted, noun) {
  if (total > rows.length) return `${plural(total, noun)}, counting deleted ones`;
  const deleted = rows.filter(isDeleted).length;
  return plural(rows.length - deleted, noun) + (deleted ? `, and ${whole(deleted)} deleted` : '');
}

export const Pages = ({ pages: { number, back, forward }, size, total, next, busy }) => (total > size || number > 0) && h('nav', { class: 'pages', 'aria-label': 'Pages' },
  h('button', { disabled: number === 0, onClick: back }, 'Previous'),
  h('span', {}, `${whole(Math.min(total, number * size + 1))} to ${whole(Math.min(total, (number + 1) * size))} of ${whole(total)}`),
  h('button', { disabled: (number + 1) * size >= total, onClick: () => busy || forward(next) }, 'Next'));
