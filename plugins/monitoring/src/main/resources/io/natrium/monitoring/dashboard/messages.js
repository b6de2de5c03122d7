// Publish, request and listen as a client.

import { Card, Empty, Field, Icon, Pill, Trouble, h, useEffect, useRef, useState } from './ui.js';
import { count, rate } from './format.js';
import { MessageItem, Payload } from './payload.js';
import { session, useSession } from './session.js';

const KEPT = 200;
const DRAWN_EVERY = 250;

const headersOf = text => text.split('\n').filter(line => line.includes(':'))
  .map(line => [line.slice(0, line.indexOf(':')).trim(), line.slice(line.indexOf(':') + 1).trim()]);

export function Messages() {
  const { client } = useSession();
  if (!client) {
    return h(Card, { class: 'welcome' },
      h(Icon, { name: 'messages' }),
      h('h2', {}, 'Talk to the server'),
      h('p', {}, 'Publish, send requests and listen, with the rights of your own user.'),
      h('button', { class: 'primary', onClick: () => session.begin() }, h(Icon, { name: 'plug' }), 'Connect'));
  }
  return h('div', { class: 'grid' }, h(Publisher, { client }), h(Listener, { client, key: client.account }));
}

function Publisher({ client }) {
  const [answer, setAnswer] = useState(null);
  const [error, setError] = useState(null);
  const [sent, setSent] = useState(0);
  const send = async event => {
    event.preventDefault();
    const asks = event.submitter?.value === 'request';
    const fields = Object.fromEntries(new FormData(event.target));
    const headers = headersOf(fields.headers);
    setError(null);
    setAnswer(null);
    try {
      if (asks) setAnswer(await client.request(fields.subject, fields.payload, { headers }));
      else client.publish(fields.subject, fields.payload, { headers });
      setSent(last => last + 1);
    } catch (failure) {
      setError(failure);
    }
  };
  useEffect(() => {
    client.onDenied = text => {
      setError(new Error(text));
      if (/for Publish/.test(text)) setSent(last => last - 1);
    };
    return () => (client.onDenied = null);
  }, [client]);
  return h(Card, { title: `Publish in ${client.account}`, class: 'third', side: sent > 0 && h(Pill, {}, `${sent} sent`) },
    h('form', { onSubmit: send },
      h(Field, { label: 'Subject' }, h('input', { name: 'subject', required: true, pattern: '[^\\s]+', placeholder: 'orders.new' })),
      h(Field, { label: 'Payload' }, h('textarea', { name: 'payload', rows: 6, spellcheck: false, placeholder: '{"order": 1}' })),
      h('details', {}, h('summary', {}, 'Headers'), h('textarea', { name: 'headers', rows: 2, spellcheck: false, placeholder: 'Name: value', 'aria-label': 'Headers' })),
      h('footer', {}, h('button', { value: 'request' }, 'Request'), h('button', { class: 'primary', value: 'publish' }, 'Publish'))),
    h(Trouble, { error }),
    answer && h('div', { class: 'answer' }, h('h3', {}, 'Answer'), h(Payload, { message: answer })));
}

function Listener({ client }) {
  const [subject, setSubject] = useState('');
  const [paused, setPaused] = useState(false);
  const [shown, setShown] = useState([]);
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
    setSubject(subject === wanted ? '' : wanted);
  };
  const side = subject && [
    h(Pill, { key: 'total' }, `${count(state.total)} · ${rate(state.rate)}`),
    h('button', { key: 'pause', onClick: () => setPaused(!paused) }, h(Icon, { name: paused ? 'play' : 'pause' }), paused ? 'Go on' : 'Pause')];
  return h(Card, { title: 'Listen', class: 'rest', side },
    h('form', { class: 'row', onSubmit: listen },
      h('input', { name: 'subject', required: true, pattern: '[^\\s]+', placeholder: 'orders.>', 'aria-label': 'Subject' }),
      h('button', { class: subject ? '' : 'primary' }, subject ? 'Change or stop' : 'Subscribe')),
    shown.length
      ? h('ul', { class: 'messages live' }, shown.map(message => h(MessageItem, { key: message.id, message, file: message.subject })))
      : h(Empty, { icon: 'messages' }, subject ? `Nothing on ${subject} yet.` : 'Subscribe to see messages as they come.'));
}
