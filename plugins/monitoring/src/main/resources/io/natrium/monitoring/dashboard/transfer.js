// The dialogs that export and import the definitions of an account.

import { Dialog, Field, FormDialog, Pill, Trouble, h, useLifetime, useRef, useState } from './ui.js';
import { apply, plan } from './import-plan.js';
import { collect, readFiles, saveJson, titleOf } from './definitions.js';
import { plural, whole } from './format.js';
import { forgetNames } from './catalog.js';
import { usePolled } from './poll.js';

const SHOWN = 200;
/** In the order of the list. */
const TONES = { failed: 'bad', refused: 'bad', update: 'warn', updated: 'good', create: 'good', created: 'good', unchanged: '' };

const isDue = step => step.action === 'create' || step.action === 'update';
const Progress = ({ done, total }) => total > 0 && h('p', { class: 'hint' }, `${whole(done)} of ${whole(total)}…`);

export function Export({ client, choice, onClose }) {
  const signal = useLifetime();
  const [progress, setProgress] = useState({});
  const { data: found, error } = usePolled(async () => ({ ...await collect(client, setProgress, signal), client }), [client], Infinity);
  const data = found?.client === client && found;
  const save = () => {
    saveJson(`${client.account}-definitions`, { streams: data.streams });
    onClose();
  };
  return h(Dialog, { title: `Export the definitions of ${client.account}`, onClose },
    choice,
    h('p', { class: 'hint' }, 'The configurations of streams, buckets and durable consumers, without messages and consumer positions. For a file that the nats CLI takes with --config, use Export on the page of one stream or consumer.'),
    h(Trouble, { error }),
    data ? h('p', { role: 'status' }, `${plural(data.streams.length, 'stream')} and ${plural(data.streams.flatMap(one => one.consumers).length, 'consumer')}.`) : h(Progress, progress),
    data && data.failed.map(text => h('p', { key: text, class: 'trouble' }, `Not included: ${text}`)),
    h('footer', {}, h('button', { class: 'primary', disabled: !data.streams?.length, onClick: save }, data.failed?.length ? 'Download the rest' : 'Download')));
}

function Step({ step }) {
  const isNew = step.action.startsWith('create') || (step.action === 'failed' && !step.before);
  const changes = step.changes.map(({ field, was, is }) => h('code', { key: field }, isNew ? `${field}: ${is}` : `${field}: ${was} → ${is}`));
  return h('li', {}, h(Pill, { tone: TONES[step.action] }, step.action),
    h('div', {}, h('b', {}, titleOf(step)), step.note && h('p', {}, step.note), isNew ? h('details', {}, h('summary', {}, 'Configuration'), changes) : changes));
}

function Steps({ steps }) {
  const [shown, setShown] = useState(SHOWN);
  const groups = Object.keys(TONES).map(action => steps.filter(step => step.action === action)).filter(group => group.length);
  return [
    h('p', { role: 'status' }, groups.map(group => `${whole(group.length)} ${isDue(group[0]) ? 'to ' : ''}${group[0].action}`).join(', ')),
    h('ul', { class: 'steps' }, groups.flat().slice(0, shown).map(step => h(Step, { key: titleOf(step), step }))),
    steps.length > shown && h('button', { type: 'button', class: 'small', onClick: () => setShown(shown + SHOWN) }, 'Show more'),
  ];
}

export function Import({ client, choice, onClose, again }) {
  const signal = useLifetime();
  const chooser = useRef();
  const latest = useRef();
  latest.current = client;
  const [steps, setSteps] = useState(null);
  const [progress, setProgress] = useState({});
  const show = result => {
    setSteps(result);
    setProgress({});
    return false;
  };
  const review = async ({ stream }) => {
    const planned = await plan(client, await readFiles(chooser.current.files, stream.trim()), setProgress, signal);
    return latest.current === client && show(planned); // another account may have been chosen meanwhile
  };
  const applyAll = async () => {
    const results = [];
    for (const step of steps) {
      if (signal.aborted) break;
      setProgress({ done: results.length, total: steps.length });
      const result = isDue(step) && await apply(client, step).then(() => ({ action: step.action + 'd' }), error => ({ action: 'failed', note: error.message }));
      results.push({ ...step, ...result });
    }
    forgetNames(client);
    again();
    return show(results);
  };
  const title = `Import definitions into ${client.account}`;
  if (steps && !steps.some(isDue)) return h(Dialog, { title, onClose }, h(Steps, { steps }), h('footer', {}, h('button', { class: 'primary', onClick: onClose }, 'Done')));
  const updates = steps?.some(step => step.action === 'update');
  return h(FormDialog, { title, action: steps ? 'Apply' : 'Review', danger: updates, send: steps ? applyAll : review, onClose },
    steps ? h(Steps, { steps }) : [
      choice,
      h(Field, { label: 'Files', hint: 'An export, or JSON of the nats CLI. Nothing changes before you have reviewed it.' },
        h('input', { ref: chooser, type: 'file', accept: '.json', multiple: true, required: true })),
      h(Field, { label: 'Stream', hint: 'Only for the bare configuration of a consumer, which does not name it.' }, h('input', { name: 'stream' }))],
    updates && h('p', { class: 'hint' }, 'Lower limits remove messages for good, and another filter can skip messages.'),
    h(Progress, progress));
}
