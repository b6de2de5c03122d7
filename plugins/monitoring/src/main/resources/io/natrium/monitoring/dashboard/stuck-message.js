// The message that a consumer is stuck on. The user's own connection reads and terminates it, so the server applies
// that user's permissions.

import { Card, Confirm, Trouble, h, useState } from './ui.js';
import { activityOf, delayOf } from './diagnosis.js';
import { deadLetterStream, describeStream } from './catalog.js';
import { plural, whole } from './format.js';
import { MessageItem } from './payload.js';
import { getMessage } from './stored.js';
import { usePolled } from './poll.js';

const RETRY_MILLIS = 10_000;

const stuckOn = consumer => activityOf(consumer)?.ack_subject && delayOf(consumer).seq;

/** The consumer may have moved on, or have been replaced, while the user was deciding. */
async function terminate(client, stream, { name, created, seq }) {
  const found = await describeStream(stream.account, stream.name, { consumer: name });
  if (found && (found.refusal || !found.leads)) throw new Error(`Nothing was terminated. ${found.refusal ?? 'The leader of the stream does not answer.'}`);
  const consumer = found?.consumers[0];
  if (consumer?.created !== created || stuckOn(consumer) !== seq) throw new Error(`Nothing was terminated: ${name} is no longer stuck on message ${whole(seq)}.`);
  const { status } = await client.request(activityOf(consumer).ack_subject, '+TERM from the dashboard');
  if (status) throw new Error(`The server has not confirmed the termination (status ${status}).`);
}

function consequence(stream, consumer) {
  const letters = deadLetterStream(consumer);
  return [
    `${consumer.name} will not deliver it again.`,
    letters && `It becomes a dead letter in ${letters}.`,
    { limits: `It stays in ${stream.name}.`, interest: `${stream.name} removes it unless another consumer needs it.`, workqueue: `${stream.name} removes it for good.` }[stream.config.retention],
    consumer.config.ack_policy === 'all' && consumer.config.max_deliver > 0 && 'With the ack policy "all", earlier messages that reached max_deliver are acknowledged too.',
  ].filter(Boolean).join(' ');
}

function Content({ client, stream, seq, onTerminate }) {
  const { data: message, error } = usePolled(() => getMessage(client, stream, { seq }), [], found => (found === undefined ? RETRY_MILLIS : Infinity));
  if (error) return h(Trouble, { error: new Error(`This login cannot read it: ${error.message}`) });
  if (message === null) return h('p', { class: 'hint' }, 'It is no longer in the stream.');
  return message && h('ul', { class: 'messages' }, h(MessageItem, { message, file: `${stream}-${seq}` },
    h('button', { class: 'small danger', onClick: onTerminate }, 'Terminate')));
}

export function StuckMessage({ client, stream, consumer, again }) {
  const [chosen, choose] = useState(null);
  const { name, created } = consumer;
  const seq = stuckOn(consumer);
  return [
    seq && h(Card, { title: `Stuck on message #${whole(seq)}`, side: h('small', {}, `delivered ${plural(delayOf(consumer).deliveries, 'time')}`) },
      client
        ? h(Content, { key: `${client.info.client_id} ${created} ${seq}`, client, stream: stream.name, seq, onTerminate: () => choose({ name, created, seq }) })
        : h('p', { class: 'hint' }, `A user of ${stream.account_name} who may read it can see and terminate it here.`)),
    client && chosen && h(Confirm, {
      title: `Terminate message ${whole(chosen.seq)}?`, action: 'Terminate', run: () => terminate(client, stream, chosen), again, onClose: () => choose(null),
    }, consequence(stream, consumer)),
  ];
}
