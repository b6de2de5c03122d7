// Users and their permissions: all of them for a system user, and its own for any other login.

import { Card, Empty, Pill, Table, Trouble, h } from './ui.js';
import { answering, askServer } from './servers.js';
import { duration, plural, serverName, whole } from './format.js';
import { pauseFor, usePolled } from './poll.js';
import { Scope } from './scope.js';
import { live } from './server.js';
import { useSession } from './session.js';

const LIMIT = 250;

const order = (a, b) => (a < b ? -1 : a > b ? 1 : 0);

/** A user has one row, unless servers disagree about it. */
async function allUsers(system, search) {
  const servers = (await answering(system)).map(({ server }) => server);
  const answers = await Promise.allSettled(servers.map(({ id }) => askServer(system, id, 'USER.LIST', { search, limit: LIMIT })));
  const rows = new Map();
  const failed = [];
  answers.forEach(({ value, reason }, i) => {
    const name = serverName(servers[i].name);
    if (reason) failed.push(`${name}: ${reason.noResponders ? 'it does not list users.' : reason.message}`);
    for (const user of value?.users ?? []) {
      const key = JSON.stringify([user.account, user.user, user.permissions, user.allowed_connection_types]);
      const { connections = 0, on = [] } = rows.get(key) ?? {};
      rows.set(key, { ...user, key, connections: connections + user.connections, on: [...on, name] });
    }
  });
  return {
    failed, servers: servers.length, isCut: rows.size > LIMIT || answers.some(({ value }) => value?.total > LIMIT),
    rows: [...rows.values()].sort((a, b) => order(a.account, b.account) || order(a.user, b.user)).slice(0, LIMIT),
  };
}

async function ownUsers(clients, search) {
  const answers = await Promise.allSettled(clients.map(client => client.userInfo()));
  const rows = answers.filter(({ value }) => value).map(({ value }) => ({ ...value.data, key: value.data.account }));
  return {
    rows: rows.filter(one => [one.user, one.user_name, one.account_name].join(' ').toLowerCase().includes(search)),
    failed: answers.flatMap(({ reason }, i) => (reason ? [`${clients[i].user}: ${reason.message}`] : [])),
  };
}

function Rules({ rules: { allow, deny } = {}, responses }) {
  const line = (tone, word, content) => h('div', { class: 'rule' }, h(Pill, { tone }, word), h('span', {}, content));
  const subjects = list => list.map(subject => h('code', {}, subject));
  return [
    line('good', 'allow', allow?.length ? subjects(allow) : allow ? 'nothing' : 'everything'),
    deny && line('bad', 'deny', subjects(deny)),
    responses && line('', 'responses', `${responses.max < 0 ? 'any number' : whole(responses.max)} per request${responses.ttl > 0 ? ` within ${duration(responses.ttl / 1e9)}` : ''}`),
  ];
}

const columns = servers => [
  { title: 'User', show: one => h('span', {}, h('b', {}, one.user_name || one.user || 'anonymous'),
    h('small', { class: 'clipped' }, [one.user_name && one.user, one.allowed_connection_types?.join(', ')].filter(Boolean).join(' · '))) },
  { title: 'Account', show: one => one.account_name },
  { title: 'Publish', show: one => h(Rules, { rules: one.permissions?.publish, responses: one.permissions?.responses }) },
  { title: 'Subscribe', show: one => h(Rules, { rules: one.permissions?.subscribe }) },
  servers && { title: 'Connections', numeric: true, wide: true, show: one => whole(one.connections) },
  servers > 1 && { title: 'Servers', wide: true, show: one => (one.on.length === servers ? 'all' : one.on.join(', ')) },
];

function List({ search, clients, system }) {
  const { data, error } = usePolled(() => (system ? allUsers(system, search) : ownUsers(clients, search)), [search], () => pauseFor(live.varz.connections));
  const text = system
    ? `${data?.isCut ? 'Search to find the others. ' : ''}Users of JWTs, auth callout and OIDC are listed only while they are connected.`
    : 'A user sees its own permissions. A system user sees all users.';
  return h(Card, { title: data && clients.length ? (data.isCut ? 'The first ' : '') + plural(data.rows.length, 'user') : 'Permissions' },
    h(Trouble, { error }),
    h(Scope, { text, failed: data?.failed, connect: !system }),
    data && (data.rows.length ? h('div', { class: 'users' }, h(Table, { columns: columns(data.servers), rows: data.rows }))
      : h(Empty, { icon: 'users' }, clients.length ? 'No user to show.' : 'Users are not shown without a login.')));
}

/** The key drops what a login has seen as soon as it ends. */
export function Users({ search }) {
  const { clients, system } = useSession();
  return h(List, { key: clients.map(client => client.info.client_id).join(), search, clients, system });
}
