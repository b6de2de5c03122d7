// The frame around the views: where one is, who one is, how the server is.

import { Accounts } from './accounts.js';
import { Connections } from './connections.js';
import { Messages } from './messages.js';
import { Overview } from './overview.js';
import { Streams } from './streams.js';
import { System } from './system.js';
import { Dialog, Icon, Pill, h, render, useEffect, useRef, useState } from './ui.js';
import { ago, plural, serverName } from './format.js';
import { Cluster } from './cluster.js';
import { live, useLive } from './server.js';
import { SignIn, session, useSession } from './session.js';

const VIEWS = {
  overview: ['Overview', Overview],
  connections: ['Connections', Connections],
  accounts: ['Accounts', Accounts],
  streams: ['Streams', Streams],
  messages: ['Messages', Messages],
  cluster: ['Cluster', Cluster],
  server: ['Server', System],
};
const SEARCHED = new Set(['connections', 'accounts', 'streams']);
const THEME = 'natrium-theme';

const decoded = part => {
  try {
    return decodeURIComponent(part);
  } catch {
    return part; // typed by hand
  }
};
const place = () => location.hash.replace(/^#\/?/, '').split('/').filter(Boolean).map(decoded);
const go = path => (location.hash = '#/' + path);

function usePlace() {
  const [now, setNow] = useState(place);
  useEffect(() => {
    const moved = () => setNow(place());
    addEventListener('hashchange', moved);
    return () => removeEventListener('hashchange', moved);
  }, []);
  return now;
}

const systemTheme = matchMedia('(prefers-color-scheme: dark)');

function useTheme() {
  const [theme, setTheme] = useState(localStorage.getItem(THEME) ?? (systemTheme.matches ? 'dark' : 'light'));
  document.documentElement.dataset.theme = theme;
  return [theme, () => {
    const next = theme === 'dark' ? 'light' : 'dark';
    localStorage.setItem(THEME, next);
    document.documentElement.dataset.theme = next;
    setTheme(next);
  }];
}

function useKeys(keys) {
  const current = useRef();
  current.current = keys;
  useEffect(() => {
    const pressed = event => {
      const typing = /^(INPUT|TEXTAREA|SELECT)$/.test(event.target.tagName) || document.querySelector('dialog[open]');
      const act = current.current[event.key];
      if (act && !typing && !event.ctrlKey && !event.metaKey && !event.altKey) {
        event.preventDefault();
        act();
      }
    };
    addEventListener('keydown', pressed);
    return () => removeEventListener('keydown', pressed);
  }, []);
}

function Status() {
  const { varz, health, error } = useLive();
  if (error) return h(Pill, { tone: 'bad', title: error.message }, 'no answer');
  const problems = health?.errors?.length ?? 0;
  return varz && h('a', { href: '#/server' }, h(Pill, { tone: problems ? 'bad' : 'good' }, problems ? plural(problems, 'problem') : 'healthy'));
}

function Who() {
  const { client } = useSession();
  return client
    ? h('button', { class: 'who', title: 'Disconnect', onClick: () => session.signOut() }, h(Icon, { name: 'plug' }), h('span', {}, client.user || 'connected', h('small', {}, client.account)))
    : h('button', { onClick: () => session.begin() }, h(Icon, { name: 'plug' }), h('span', {}, 'Connect'));
}

const Help = ({ onClose }) => h(Dialog, { title: 'Keys', onClose },
  h('dl', { class: 'keys' }, [['1 … 7', 'go to a view'], ['/', 'search'], ['c', 'connect as a client'], ['t', 'light or dark'], ['?', 'this list'], ['Esc', 'close']]
    .map(([key, what]) => h('div', { key }, h('dt', {}, h('kbd', {}, key)), h('dd', {}, what)))));

function App() {
  const [view = 'overview', ...path] = usePlace();
  const [theme, turnTheme] = useTheme();
  const [help, setHelp] = useState(false);
  const [search, setSearch] = useState('');
  const field = useRef();
  const { varz } = useLive();
  const [title, View] = VIEWS[view] ?? VIEWS.overview;
  const names = Object.keys(VIEWS);
  useKeys({
    ...Object.fromEntries(names.map((name, i) => [String(i + 1), () => go(name)])),
    '/': () => field.current?.focus(), t: turnTheme, c: () => session.begin(), '?': () => setHelp(true),
  });
  useEffect(() => setSearch(''), [view]);
  useEffect(() => {
    document.title = varz ? `${title} · ${varz.server_name}` : title;
  }, [title, varz?.server_name]);
  return h('div', { class: 'frame' },
    h('nav', { class: 'views', 'aria-label': 'Views' },
      h('a', { class: 'brand', href: '#/' }, h('img', { src: 'dashboard/icon.svg', alt: '', width: 28, height: 28 }), h('span', {}, 'Natrium')),
      names.map(name => h('a', { key: name, href: '#/' + name, 'aria-current': name === view ? 'page' : undefined }, h(Icon, { name }), h('span', {}, VIEWS[name][0])))),
    h('div', { class: 'page' },
      h('header', { class: 'top' },
        h('div', {}, h('h1', {}, title), varz && h('small', {}, `${serverName(varz.server_name)} · up ${ago(varz.start).replace(' ago', '')}`)),
        SEARCHED.has(view) && !path.length && h('input', { ref: field, type: 'search', placeholder: 'Search', 'aria-label': 'Search', value: search, onInput: event => setSearch(event.target.value) }),
        h('div', { class: 'side' }, h(Status, {}), h(Who, {}),
          h('button', { class: 'ghost', onClick: turnTheme, 'aria-label': 'Light or dark' }, h(Icon, { name: theme === 'dark' ? 'sun' : 'moon' })))),
      h('main', {}, h(View, { path, theme, go, search: search.trim().toLowerCase() }))),
    h(SignIn, {}),
    help && h(Help, { onClose: () => setHelp(false) }));
}

live.start();
const root = document.getElementById('app');
root.replaceChildren();
const frame = document.createElement('div');
root.replaceWith(frame);
render(h(App, {}), frame);
