// Publish, request and listen as a client.

import { Card, Empty, Field, Icon, Pill, Trouble, h, useEffect, useRef, useState } from './ui.js';
import { count, rate, whole } from './format.js';
import { AccountChoice } from './sign-in.js';
import { MessageItem, Payload } from './payload.js';
import { session, useSession } from './session.js';

const KEPT = 200;
const DRAWN_EVERY = 250;

function headersOf(text) {
  return text.split('\n').filter(line => line.trim()).map(line => {
    const [, name, value] = /^\s*([!-9;-~]+)\s*:(.*)$/.exec(line) ?? [];
    if (!name) throw new Error(`${JSON.stringify(line)} is no header. Write each as Name: value.`);
    return [name, value.trim()];
  });
}

/** Whether a stream acknowledges publishes on a subject, as far as the user may ask. */
async function isAcknowledged(client, subject) {
  try {
    const [name] = (await client.api('STREAM.NAMES', { subject })).streams ?? [];
    return Boolean(name) && !(await client.api('STREAM.INFO.' + name)).config.no_ack;
  } catch {
    return false; // the page then claims only that the server has taken the message
  }
}

/** Publishes, and says what the server has confirmed. */
async function publish(client, subject, payload, headers) {
  if (/(^|\.)[*>](\.|$)/.test(subject)) throw new Error('A message needs a subject without wildcards.');
  if (await isAcknowledged(client, subject)) {
    const { stream, seq, duplicate } = await client.store(subject, payload, headers);
    return duplicate ? `Not stored: it is a duplicate of message ${whole(seq)} of ${stream}.` : `Stored in ${stream} as message ${whole(seq)}.`;
  }
  client.publish(subject, payload, { headers });
  await client.flush();
  return 'The server has taken it. No stream has confirmed it.';
}

export function Messages() {
  const { client, clients } = useSession();
  if (!client) {
    return h(Card, { class: 'welcome' },
      h(Icon, { name: 'messages' }),
      h('h2', {}, 'Talk to the server'),
      h('p', {}, 'Publish, send requests and listen, with the rights of your own user.'),
      h('button', { class: 'primary', onClick: () => session.begin() }, h(Icon, { name: 'plug' }), 'Connect'));
  }
  return h('div', { class: 'grid' }, h(Publisher, { client, clients }), h(Listener, { client, key: client.accountId }));
}

function Publisher({ client, clients }) {
  const [outcome, setOutcome] = useState({});
  const [sent, setSent] = useState(0);
  const send = async (form, asks) => {
    const { subject, payload, headers } = Object.fromEntries(new FormData(form));
    setOutcome({});
    try {
      setOutcome(asks
        ? { client, answer: await client.request(subject, payload, { headers: headersOf(headers) }) }
        : { client, text: await publish(client, subject, payload, headersOf(headers)) });
      setSent(last => last + 1);
    } catch (error) {
      setOutcome({ client, error });
    }
  };
  const onSubmit = event => {
    event.preventDefault();
    send(event.target, false);
  };
  const { answer, text, error } = outcome.client === client ? outcome : {};
  return h(Card, { title: `Publish in ${client.account}`, class: 'third', side: sent > 0 && h(Pill, {}, `${sent} sent`) },
    h('form', { onSubmit },
      h(AccountChoice, { clients, client }),
      h(Field, { label: 'Subject' }, h('input', { name: 'subject', required: true, pattern: '[^\\s]+', placeholder: 'orders.new' })),
      h(Field, { label: 'Payload' }, h('textarea', { name: 'payload', rows: 6, spellcheck: false, placeholder: '{"order": 1}' })),
      h('details', {}, h('summary', {}, 'Headers'), h('textarea', { name: 'headers', rows: 2, spellcheck: false, placeholder: 'Name: value', 'aria-label': 'Headers' })),
      h('footer', {},
        h('button', { type: 'button', onClick: ({ currentTarget: { form } }) => form.reportValidity() && send(form, true) }, 'Request'),
        h('button', { class: 'primary' }, 'Publish'))),
    h(Trouble, { error }),
    text && h('p', { class: 'hint', role: 'status' }, text),
    answer && h('div', { class: 'answer' }, h('h3', {}, 'Answer'), h(Payload, { message: answer })));
}

function Listener({ client }) {
  const [subject, setSubject] = useState('');
  const [paused, setPaused] = useState(false);
  const [shown, setShown] = useState([]);
  const [error, setError] = useState(null);
  const state = useRef({ all: [], total: 0, rate: 0, before: 0 }).current;
  state.paused = paused;
  useEffect(() => {
    if (!subject) return undefined;
    Object.assign(state, { all: [], total: 0, rate: 0, before: 0 });
    setShown([]);
    const end = client.subscribe(subject, message => {
      state.total++;
      if (!state.paused) {
        message.id = state.total;
        state.all.unshift(message);
        state.all.length = Math.min(state.all.length, KEPT);
      }
    }, failure => {
      setError(failure);
      setSubject(last => (last === subject ? '' : last));
    });
    let turns = 0;
    const timer = setInterval(() => {
      if (++turns % 4 === 0) {
        state.rate = state.total - state.before;
        state.before = state.total;
      }
      setShown(state.all.slice(0, KEPT));
    }, DRAWN_EVERY);
    return () => {
      clearInterval(timer);
      end();
    };
  }, [client, subject]);
  const listen = event => {
    event.preventDefault();
    const wanted = new FormData(event.target).get('subject').trim();
    setError(null);
    setSubject(subject === wanted ? '' : wanted);
  };
  const side = subject && [
    h(Pill, { key: 'total' }, `${count(state.total)} · ${rate(state.rate)}`),
    h('button', { key: 'pause', onClick: () => setPaused(!paused) }, h(Icon, { name: paused ? 'play' : 'pause' }), paused ? 'Go on' : 'Pause')];
  return h(Card, { title: 'Listen', class: 'rest', side },
    h('form', { class: 'row', onSubmit: listen },
      h('input', { name: 'subject', required: true, pattern: '[^\\s]+', placeholder: 'orders.>', 'aria-label': 'Subject' }),
      h('button', { class: subject ? '' : 'primary' }, subject ? 'Change or stop' : 'Subscribe')),
    h(Trouble, { error }),
    shown.length
      ? h('ul', { class: 'messages live' }, shown.map(message => h(MessageItem, { key: message.id, message, file: message.subject })))
      : h(Empty, { icon: 'messages' }, subject ? `Nothing on ${subject} yet.` : 'Subscribe to see messages as they come.'));
}
