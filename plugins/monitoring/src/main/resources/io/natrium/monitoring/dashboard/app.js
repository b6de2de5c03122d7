// The frame around the views: where one is, who one is, how the server is.

import { Accounts } from './accounts.js';
import { Checks } from './attention.js';
import { Connections } from './connections.js';
import { Messages } from './messages.js';
import { Overview } from './overview.js';
import { Buckets, Streams } from './streams.js';
import { Status } from './health.js';
import { System } from './system.js';
import { Users } from './users.js';
import { Dialog, Icon, Search, h, render, useEffect, useRef, useRemembered, useState } from './ui.js';
import { ago, serverName } from './format.js';
import { Cluster } from './cluster.js';
import { live, useLive } from './server.js';
import { session, useSession } from './session.js';
import { SignIn } from './sign-in.js';

/** Each view with its title and its key. */
const VIEWS = {
  overview: ['Overview', Overview, '1'],
  connections: ['Connections', Connections, '2'],
  accounts: ['Accounts', Accounts, '3'],
  users: ['Users', Users, 'u'],
  streams: ['Streams', Streams, '4'],
  buckets: ['Buckets', Buckets, 'b'],
  messages: ['Messages', Messages, '5'],
  cluster: ['Cluster', Cluster, '6'],
  server: ['Server', System, '7'],
};
const SEARCHED = new Set(['connections', 'accounts', 'users', 'streams', 'buckets']);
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
  useEffect(() => {
    const changed = () => localStorage.getItem(THEME) ?? setTheme(systemTheme.matches ? 'dark' : 'light');
    systemTheme.addEventListener('change', changed);
    return () => systemTheme.removeEventListener('change', changed);
  }, []);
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

function Who() {
  const { clients } = useSession();
  return [
    clients.map(client => h('button', { key: client.accountId, class: 'who', title: 'Disconnect', 'aria-label': `Disconnect ${client.user} of ${client.account}`, onClick: () => session.signOut(client) },
      h(Icon, { name: 'plug' }), h('span', {}, client.user || 'connected', h('small', {}, client.account)))),
    clients.length
      ? h('button', { class: 'ghost', title: 'Add a login', 'aria-label': 'Add a login', onClick: () => session.begin() }, h(Icon, { name: 'plus' }))
      : h('button', { 'aria-label': 'Connect', onClick: () => session.begin() }, h(Icon, { name: 'plug' }), h('span', {}, 'Connect')),
  ];
}

/** A cluster that asks for no credentials shows all of itself to a client, so the page becomes one. */
function useOpenCluster(varz) {
  const isOpen = live.inCluster && !varz.auth_required && !session.resuming;
  useEffect(() => {
    // If the port takes no clients, the pages say what is missing, and Connect says why.
    if (isOpen && !session.clients.length) session.signIn({}).catch(() => {});
  }, [isOpen]);
}

const Help = ({ onClose }) => h(Dialog, { title: 'Keys', onClose },
  h('dl', { class: 'keys' }, [['1 … 7', 'go to a view'], ['b', 'buckets'], ['u', 'users'], ['/', 'search'], ['c', 'connect as a client'], ['t', 'light or dark'], ['?', 'this list'], ['Esc', 'close']]
    .map(([key, what]) => h('div', { key }, h('dt', {}, h('kbd', {}, key)), h('dd', {}, what)))));

function App() {
  const [view = 'overview', ...path] = usePlace();
  const [theme, turnTheme] = useTheme();
  const [help, setHelp] = useState(false);
  const [searched, setSearched] = useRemembered('search', {});
  const { varz, error } = useLive();
  const { lost, resuming, ended } = useSession();
  const [title, View] = Object.hasOwn(VIEWS, view) ? VIEWS[view] : VIEWS.overview;
  const isSearched = SEARCHED.has(view) && ((view === 'connections' && path[0] !== 'mqtt') || !path.length);
  const typed = [history.state?.search, searched].find(one => isSearched && one?.view === view)?.text ?? '';
  const search = typed.toLowerCase();
  useOpenCluster(varz);
  const names = Object.keys(VIEWS);
  useKeys({
    ...Object.fromEntries(names.map(name => [VIEWS[name][2], () => go(name)])),
    '/': () => document.querySelector('input[type=search]')?.focus(), t: turnTheme, c: () => session.begin(), '?': () => setHelp(true),
  });
  useEffect(() => setSearched(typed ? { view, text: typed } : {}), [view, isSearched]);
  useEffect(() => {
    document.title = varz ? `${title} · ${varz.server_name}` : title;
  }, [title, varz?.server_name]);
  return h('div', { class: 'frame' },
    h('nav', { class: 'views', 'aria-label': 'Views' },
      h('a', { class: 'brand', href: '#/', 'aria-label': 'Natrium' }, h('img', { src: 'dashboard/icon.svg', alt: '', width: 28, height: 28 }), h('span', {}, 'Natrium')),
      names.map(name => h('a', { key: name, href: '#/' + name, 'aria-label': VIEWS[name][0], 'aria-current': name === view ? 'page' : undefined }, h(Icon, { name }), h('span', {}, VIEWS[name][0])))),
    h('div', { class: 'page' },
      h('header', { class: 'top' },
        h('div', {}, h('h1', {}, title), varz && h('small', {}, `${serverName(varz.server_name)} · up ${ago(varz.start).replace(' ago', '')}`)),
        isSearched && h(Search, { key: view, label: 'Search', initial: typed, onSearch: text => setSearched({ view, text }) }),
        h('div', { class: 'side' }, h(Status, {}), h(Who, {}),
          h('button', { class: 'ghost', onClick: turnTheme, 'aria-label': 'Light or dark' }, h(Icon, { name: theme === 'dark' ? 'sun' : 'moon' })))),
      h('main', {},
        lost && h('p', { class: 'trouble', role: 'alert' }, lost),
        varz && error && h('p', { class: 'trouble', role: 'alert' }, `The server does not answer. What you see is from ${ago(varz.now)}.`),
        varz && !resuming ? h(View, { key: ended, path, theme, go, search, typed }) : h('p', { class: 'loading' }, 'Waiting for the server…'))),
    varz && !resuming && h(Checks, { key: ended }),
    h(SignIn, {}),
    help && h(Help, { onClose: () => setHelp(false) }));
}

live.start();
session.resume();
const root = document.getElementById('app');
root.replaceChildren();
const frame = document.createElement('div');
root.replaceWith(frame);
render(h(App, {}), frame);
