// The page of one consumer: how far it is, why it waits, and what it has given up.

import { Card, Facts, Heading, Pending, State, Table, Trouble, h } from './ui.js';
import { DeadLetters, useDeadLetterNotes } from './dead-letters.js';
import { ago, count, moment, whole } from './format.js';
import { activityOf, ageOf, consumerState, delayOf, span, trendOf, waitsFor } from './diagnosis.js';
import { deadLetterStream, describeStream, pathOf } from './catalog.js';
import { getMessage, header } from './stored.js';
import { AsUserOf } from './sign-in.js';
import { Configuration } from './configuration.js';
import { ConsumerActions } from './consumer-actions.js';
import { OneStreamScope } from './scope.js';
import { StuckMessage } from './stuck-message.js';
import { TimeChart } from './charts.js';
import { Workers } from './workers.js';
import { kindOf } from './consumers.js';
import { members } from './json.js';
import { record } from './samples.js';
import { usePolled } from './poll.js';
import { useSession } from './session.js';

const EVERY = 2000;
const BILLION = 1e9;

/** The server's samples fill the time in which the page was not open. */
function lagHistory(key, consumer) {
  const time = Date.parse(consumer.ts) / 1000;
  const past = (activityOf(consumer)?.backlog ?? []).filter(one => one.age > BILLION);
  const samples = record(key, [...past, { ...consumer, age: 0 }].map(one => ({ time: time - one.age / BILLION, lag: one.num_pending, unacknowledged: one.num_ack_pending })));
  return { times: samples.map(one => one.time), lag: samples.map(one => one.lag), unacknowledged: samples.map(one => one.unacknowledged) };
}

const delayFacts = delay => delay && {
  Delay: delay.seq ? `${ageOf(delay)}, at #${whole(delay.seq)}` : 'none',
  'Late after': span(delay.max),
  Trend: delay.seq && trendOf(delay),
  'Limits reached in': delay.removal_in !== undefined && span(delay.removal_in),
  'Missed messages': delay.missed && whole(delay.missed),
};

const facts = (consumer, stream) => ({
  Kind: kindOf(consumer.config),
  'Waits for': stream.leads && (waitsFor(consumer) || (consumer.num_pending || consumer.num_ack_pending ? 'nothing' : 'new messages')),
  ...delayFacts(delayOf(consumer)),
  Unprocessed: whole(consumer.num_pending),
  'Outstanding acks': whole(consumer.num_ack_pending),
  Redelivered: whole(consumer.num_redelivered),
  'Waiting pulls': stream.leads && !consumer.config.deliver_subject && whole(consumer.num_waiting),
  'Last delivered': `#${whole(consumer.delivered.stream_seq)}` + (consumer.delivered.last_active ? `, ${ago(consumer.delivered.last_active)}` : ''),
  'Ack floor': `#${whole(consumer.ack_floor.stream_seq)}`,
  // Any acknowledgement sets this time, whether or not it moves the floor.
  'Last ack': consumer.ack_floor.last_active && ago(consumer.ack_floor.last_active),
  Created: moment(consumer.created),
});

export function ConsumerPage({ account, stream: streamName, name, go, theme }) {
  const session = useSession();
  const back = pathOf('streams', account, streamName);
  const { data: stream, error, again } = usePolled(async () => {
    const found = await describeStream(account, streamName, { consumer: name });
    return found?.consumers.length ? { ...found, history: lagHistory(`${back} ${name} ${found.consumers[0].created}`, found.consumers[0]) } : found;
  }, [session.clients], EVERY);
  const noteOf = useDeadLetterNotes(stream);
  const consumer = stream?.consumers[0];
  if (stream && !consumer && (!stream.state || stream.refusal)) return h(Card, { title: h(Heading, { back, title: name }) }, h(OneStreamScope, { stream }));
  if (!consumer) return h(Pending, { error, gone: stream !== undefined && `There is no consumer ${name} of ${streamName}.`, back });
  const client = session.of(account);
  const [tone, text] = consumerState(consumer, stream, noteOf(consumer));
  const { times, lag, unacknowledged } = stream.history;
  const side = h(AsUserOf, { account, label: stream.account_name }, h(ConsumerActions, { client, stream, consumer, again, deleted: () => go(back) }));
  return h('div', { class: 'grid' },
    h(Card, { title: h(Heading, { back, title: name, note: `${streamName} · ${stream.account_name}` }), side },
      h(Trouble, { error }),
      h(OneStreamScope, { stream }),
      h('p', { class: 'state', role: 'status' }, h(State, { tone, text })),
      h(Facts, { facts: facts(consumer, stream) })),
    h(StuckMessage, { client, stream, consumer, again }),
    h(Workers, { account, consumer, go }),
    h(Card, { title: 'Lag' },
      h(TimeChart, { times, theme, group: 'lag', format: count, integers: true, height: 160, lines: [
        { title: 'unprocessed', color: '--in', values: lag }, { title: 'outstanding acks', color: '--fourth', values: unacknowledged }] })),
    consumer.delivered.order_by && h(BlockedKeys, { client, consumer }),
    deadLetterStream(consumer) && h(DeadLetters, { client, stream, consumer, changed: again }),
    h(Configuration, {
      name, config: consumer.config, client, again,
      warning: 'Another filter can skip messages, and the metadata is replaced as a whole.',
      load: async () => members(await client.apiText(`CONSUMER.INFO.${streamName}.${name}`)).get('config'),
      save: json => client.api(`CONSUMER.CREATE.${streamName}.${name}`, `{"stream_name":${JSON.stringify(streamName)},"action":"update","config":${json}}`),
    }));
}

function BlockedKeys({ client, consumer }) {
  const { held, look_ahead: lookAhead, blocked = [] } = consumer.delivered.order_by;
  const by = consumer.config.metadata?.['natrium.order_by'] ?? '';
  // The server names a key only if that takes no read.
  const unnamed = client && by.startsWith('header:') ? blocked.map(one => one.seq) : [];
  const { data: keys = {} } = usePolled(async () => Object.fromEntries(await Promise.all(unnamed.map(async seq => {
    const message = await getMessage(client, consumer.stream_name, { seq });
    return [seq, message && (header(message, by.slice('header:'.length)) || '(no key)')];
  }))), [unnamed.join()], Infinity);
  const rows = blocked.map(one => ({ ...one, key: one.seq, text: one.key ?? keys[one.seq] ?? '–' }));
  return h(Card, { title: 'Blocked keys', side: h('small', {}, `by ${by}: ${whole(held)} of at most ${whole(lookAhead ?? 0)} messages held`) },
    h(Table, { rows, empty: held ? 'The held messages are ready for a worker.' : 'No message waits for an earlier one of its key.', columns: [
      { title: 'Key', show: one => h('code', {}, one.text) },
      { title: 'Waits for', numeric: true, show: one => '#' + whole(one.seq) },
      { title: 'Held', numeric: true, show: one => whole(one.held) }] }));
}
