// The consumers of a stream.

import { CONSUMER_PAGE, pathOf } from './catalog.js';
import { Card, Icon, Meter, State, Table, h, useState } from './ui.js';
import { plural, rate, whole } from './format.js';
import { CreateConsumer } from './create.js';
import { Pages } from './paging.js';
import { ageOf, consumerState, delayOf } from './diagnosis.js';
import { useDeadLetterNotes } from './dead-letters.js';
import { useRates } from './server.js';

export const kindOf = (config = {}) =>
  [config.deliver_subject ? 'push' : 'pull', config.filter_subject ?? (config.filter_subjects ?? []).join(', ')].filter(Boolean).join(' · ');

export function Consumers({ stream, client, pages, again, go }) {
  const [creating, setCreating] = useState(false);
  const rates = useRates();
  const noteOf = useDeadLetterNotes(stream);
  const total = stream.state.consumer_count;
  const rows = stream.consumers.map(consumer => {
    const [tone, text] = consumerState(consumer, stream, noteOf(consumer));
    return { ...consumer, key: consumer.name, tone, text, rate: rates.of(consumer.name, consumer.delivered.consumer_seq, Date.parse(consumer.ts)) };
  });
  const columns = [
    { title: 'Consumer', show: one => h('span', {}, h('b', {}, one.name), h('small', { class: 'clipped' }, kindOf(one.config))) },
    { title: 'Delay', numeric: true, wide: true, show: one => (delayOf(one) ? ageOf(delayOf(one)) : '–') },
    { title: 'Unprocessed', numeric: true, show: one => h('span', { class: 'lag' }, whole(one.num_pending), h(Meter, { value: one.num_pending, of: Math.max(1, stream.state.messages), tone: one.tone === 'good' ? '' : one.tone })) },
    { title: 'Delivered', numeric: true, wide: true, show: one => rate(one.rate) },
    { title: 'Outstanding acks', numeric: true, wide: true, show: one => whole(one.num_ack_pending) },
    { title: 'Redelivered', numeric: true, wide: true, show: one => whole(one.num_redelivered) },
    { title: 'State', show: one => h(State, { tone: one.tone, text: one.text }) },
  ];
  return h(Card, { title: plural(total, 'consumer'), side: client && h('button', { onClick: () => setCreating(true) }, h(Icon, { name: 'plus' }), 'Create') },
    h(Table, {
      columns, rows, onOpen: one => go(pathOf('streams', stream.account, stream.name, one.name)),
      empty: total ? 'They cannot be listed with this login.' : 'Nobody reads this stream with a consumer.',
    }),
    h(Pages, { pages, size: CONSUMER_PAGE, total }),
    client && creating && h(CreateConsumer, { client, stream: stream.name, onClose: () => setCreating(false), again }));
}
