// The chart of the messages that a stream stores and removes per second.

import { Card, h } from './ui.js';
import { TimeChart } from './charts.js';
import { getMessage } from './stored.js';
import { rate } from './format.js';
import { record } from './samples.js';
import { usePolled } from './poll.js';

const PAST_MILLIS = 600_000;
const MAX_STEPS = 20;
const MIN_STEP_MILLIS = 2000;

/**
 * The stream's last sequence at times before the page was opened. The server keeps no history of a stream, but the times
 * of its messages tell, if the login may read them and none is missing in between. Otherwise, only the time since the
 * last message is known.
 */
async function pastSamples({ name, now, created, state }, client) {
  const last = state.last_seq ? Date.parse(state.last_ts) : 0;
  const canRead = client && state.messages > 0 && state.messages === state.last_seq - state.first_seq + 1;
  const start = Math.max(now - PAST_MILLIS, Date.parse(created), !canRead ? last + 1 : state.first_seq > 1 ? Date.parse(state.first_ts) : 0);
  const steps = Math.min(MAX_STEPS, Math.floor((now - start) / MIN_STEP_MILLIS));
  const samples = [];
  for (let step = 0; step < steps; step++) {
    const time = Math.floor(start + step * (now - start) / steps);
    const next = time <= last && await getMessage(client, name, { start_time: new Date(time).toISOString() });
    samples.push({ time: time / 1000, stored: next ? next.seq - 1 : state.last_seq });
  }
  return samples;
}

export function Rate({ stream, client, theme }) {
  const { key, created, now, state } = stream;
  const { data: past, error } = usePolled(async () => ({ key, created, samples: await pastSamples(stream, client) }), [key, created, client], Infinity);
  const seen = record(`${key} ${created}`, [{ time: now / 1000, stored: state.last_seq, removed: state.last_seq - state.messages }]);
  const earlier = past?.key === key && past.created === created ? past.samples.filter(one => one.time <= seen[0].time - 1) : [];
  const all = [...earlier, ...seen];
  const shown = all.slice(1);
  const perSecond = (title, from, to) => (title in from && title in to ? Math.max(0, (to[title] - from[title]) / (to.time - from.time)) : null);
  const line = (title, color) => ({ title, color, values: shown.map((one, i) => perSecond(title, all[i], one)) });
  return h(Card, { title: 'Rate', side: h('small', { title: error?.message }, `${earlier.length ? 'removals' : 'counted'} since this page was opened`) },
    h(TimeChart, { times: shown.map(one => one.time), theme, group: 'rate', format: rate, height: 130, lines: [line('stored', '--in'), line('removed', '--fourth')] }));
}
