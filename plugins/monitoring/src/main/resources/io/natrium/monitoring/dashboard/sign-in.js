// Asks for the credentials of a user, and offers a login where an action needs one.

import { Field, FormDialog, Icon, h, useState } from './ui.js';
import { live } from './server.js';
import { readCredentials } from './nkeys.js';
import { session, useSession } from './session.js';

/** Its children if a user of the account is logged in, else a button to log in. */
export function AsUserOf({ account, label, children }) {
  useSession();
  return session.of(account) ? children : h('button', { onClick: () => session.begin() }, h(Icon, { name: 'plug' }),
    session.clients.length ? `Connect as a user of ${label}` : 'Connect to look inside');
}

/** Chooses the account of an action, if there are several logins. */
export function AccountChoice({ clients, client }) {
  return clients.length > 1 && h(Field, { label: 'Account' }, h('select', { value: client.accountId, onChange: event => session.choose(event.target.value) },
    clients.map(one => h('option', { key: one.accountId, value: one.accountId }, `${one.account}, as ${one.user || 'its user'}`))));
}

const WAYS = {
  password: 'User and password',
  token: 'Token',
  file: 'Credentials file',
  seed: 'NKey seed',
  none: 'Nothing',
};

async function credentials(way, fields) {
  switch (way) {
    case 'password': return { user: fields.user, pass: fields.password };
    case 'token': return { token: fields.token };
    case 'file': return readCredentials(await fields.file.text());
    case 'seed': return { seed: fields.seed };
    default: return {};
  }
}

export function SignIn() {
  const { asking } = useSession();
  const [way, setWay] = useState('password');
  if (!asking) return null;
  const secret = { type: 'password', required: true, autocomplete: 'off', autofocus: true };
  return h(FormDialog, {
    title: 'Connect as a client', action: 'Connect', onClose: () => session.ask(false),
    send: async fields => session.signIn({ ...await credentials(way, fields), inboxPrefix: fields.inbox.trim() }),
  },
  h('p', { class: 'hint' }, 'Messages and changes need a user of the server. You may do here what that user may do. Each account can have a login at the same time.'),
  (!live.varz?.auth_required || way === 'none') && h('p', { class: 'hint' }, 'To connect without credentials, open the link that the server has written to its log. Each start makes a new one.'),
  h(Field, { label: 'Sign in with' }, h('select', { value: way, onChange: event => setWay(event.target.value) },
    Object.entries(WAYS).map(([name, title]) => h('option', { key: name, value: name }, title)))),
  way === 'password' && [
    h(Field, { key: 'user', label: 'User' }, h('input', { name: 'user', required: true, autocomplete: 'username', autofocus: true })),
    h(Field, { key: 'password', label: 'Password' }, h('input', { name: 'password', type: 'password', autocomplete: 'current-password' }))],
  way === 'token' && h(Field, { label: 'Token' }, h('input', { name: 'token', ...secret })),
  way === 'file' && h(Field, { label: 'Credentials file', hint: 'It is read here; only a signature is sent.' }, h('input', { name: 'file', type: 'file', accept: '.creds', required: true })),
  way === 'seed' && h(Field, { label: 'Seed', hint: 'It stays here; only a signature is sent.' }, h('input', { name: 'seed', placeholder: 'SU…', ...secret })),
  h('details', {}, h('summary', {}, 'More'),
    h(Field, { label: 'Inbox prefix', hint: 'For a user who may not subscribe to _INBOX.>' }, h('input', { name: 'inbox', placeholder: '_INBOX', pattern: '[^\\s*>]+' }))));
}
