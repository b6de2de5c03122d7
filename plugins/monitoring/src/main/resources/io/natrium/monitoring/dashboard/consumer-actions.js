// Pauses, resumes, resets and deletes a consumer.

import { Confirm, Field, FormDialog, Icon, h, useState } from './ui.js';
import { sequenceAt } from './stored.js';
import { moment, serverTime, whole } from './format.js';
import { requireSame } from './catalog.js';

const PAUSES = { 300: '5 minutes', 3600: '1 hour', 86400: '1 day', 604800: '1 week', 31536000: '1 year' };

export function ConsumerActions({ client, stream, consumer, again, deleted }) {
  const [{ dialog, shown }, setState] = useState({});
  const setDialog = chosen => setState({ dialog: chosen, shown: consumer });
  const { name } = consumer;
  const api = (action, body) => requireSame(client, shown).then(() => client.api(`CONSUMER.${action}.${stream.name}.${name}`, body));
  const onClose = () => setDialog('');
  // The server's clock decides when a pause ends, and the browser's may differ.
  const pause = ({ seconds }) => api('PAUSE', { pause_until: new Date(Date.parse(consumer.ts) + seconds * 1000).toISOString() }).then(again);
  return [
    h('button', { onClick: () => setDialog(consumer.paused ? 'resume' : 'pause') }, h(Icon, { name: consumer.paused ? 'play' : 'pause' }), consumer.paused ? 'Resume' : 'Pause'),
    h('button', { onClick: () => setDialog('reset') }, 'Reset'),
    h('button', { class: 'danger', onClick: () => setDialog('delete') }, 'Delete'),
    dialog === 'pause' && h(FormDialog, { title: `Pause ${name}`, action: 'Pause', send: pause, onClose },
      h(Field, { label: 'For', hint: 'It delivers nothing until then, or until it is resumed.' },
        h('select', { name: 'seconds', autofocus: true }, Object.entries(PAUSES).map(([value, title]) => h('option', { key: value, value }, title))))),
    dialog === 'resume' && h(FormDialog, { title: `Resume ${name}?`, action: 'Resume', send: () => api('PAUSE', {}).then(again), onClose },
      h('p', {}, 'It delivers again at once.')),
    dialog === 'reset' && h(Reset, { client, stream, consumer, reset: seq => api('RESET', { seq }).then(again), onClose }),
    dialog === 'delete' && h(Confirm, { title: `Delete ${name}?`, action: 'Delete', run: () => api('DELETE'), again: deleted, onClose },
      'The consumer and its place in the stream will be gone for good.'),
  ];
}

function Reset({ client, stream, consumer, reset, onClose }) {
  const { deliver_policy: policy, opt_start_seq: startSequence, opt_start_time: startTime } = consumer.config;
  const canMove = ['all', 'by_start_sequence', 'by_start_time'].includes(policy);
  const [to, setTo] = useState(canMove ? 'sequence' : 'floor');
  const start = startSequence ? '#' + whole(startSequence) : startTime && moment(startTime);
  const hint = canMove ? start && `Not before its configured start, ${start}.`
    : `With the deliver policy "${policy}", NATS allows no other start. Create a new consumer to read from elsewhere.`;
  // NATS accepts a start beyond the end, and then skips the messages up to there.
  const send = async fields => {
    if (to === 'time' && new Date(fields.time) > serverTime()) throw new Error('That time has not come yet.');
    const seq = to === 'time' ? await sequenceAt(client, stream.name, new Date(fields.time)) : Number(fields.sequence ?? 0);
    const { last_seq: last } = (await client.api('STREAM.INFO.' + stream.name)).state;
    if (seq > last + 1) throw new Error(`${stream.name} ends at ${whole(last)}, so new messages would be skipped. To skip all that it has, enter ${last + 1}.`);
    await reset(seq);
  };
  const range = `The stream has ${whole(stream.state.first_seq)} to ${whole(stream.state.last_seq)}.`;
  return h(FormDialog, { title: `Reset ${consumer.name}?`, action: 'Reset', danger: true, send, onClose },
    h('p', { class: 'hint' }, 'It forgets what it has delivered. Messages before the new start are skipped, and those from there on are delivered again.'),
    h(Field, { label: 'Start at', hint }, h('select', { value: to, onChange: event => setTo(event.target.value) },
      canMove && [h('option', { value: 'sequence' }, 'a sequence'), h('option', { value: 'time' }, 'a time')], h('option', { value: 'floor' }, 'the first unacknowledged message'))),
    to === 'sequence' && h(Field, { label: 'Sequence', hint: range }, h('input', { name: 'sequence', type: 'number', min: startSequence ?? 1, max: Number.MAX_SAFE_INTEGER, required: true, autofocus: true })),
    to === 'time' && h(Field, { label: 'Time', hint: 'In your time zone.' }, h('input', { name: 'time', type: 'datetime-local', step: 1, required: true })));
}
