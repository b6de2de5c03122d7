import { PASSWORD, SECOND, fill, numbered, startCluster, take, until } from './servers.mjs';
import { button, card, go, logIn, open, openAs, row, scenario, see, submit } from './browser.mjs';
import assert from 'node:assert/strict';
import { createConnection } from 'node:net';

// n4 has no JetStream.
const [n1, n2, n3, n4] = await startCluster(...numbered(3, i => ({ more: `server_tags: [n${i}]` })), { jetStream: false });
const app = await n1.connect();
const on = server => ({ placement: { tags: [server.name] } });
await until(() => fill(app, 'SHARED', { num_replicas: 3 }).then(() => true));
await fill(app, 'HERE', on(n1), [['here.a', 'x']]);
await fill(app, 'AWAY', on(n2), numbered(7, () => ['away.a', 'x']));
await fill(app, 'DOOMED', on(n3));
await fill(await n1.connect('other'), 'FOREIGN', { ...on(n2), discard: 'new', max_msgs: 9 }, numbered(9, () => ['foreign.a', 'x']));
await app.jsm.consumers.add('AWAY', { durable_name: 'late', ack_policy: 'explicit', ack_wait: SECOND, metadata: { 'natrium.max_delay': '1s' } });
await take(app, 'AWAY', 'late', 7);

const cell = (page, stream, text) => row(page, stream).getByRole('cell', { name: text, exact: true }).first().waitFor();

scenario('a visitor sees the names of all streams, and is told what is missing', async () => {
  const page = await open(n1, 'streams');
  await page.getByRole('heading', { name: '5 streams' }).waitFor();
  await see(page.getByRole('note'), 'n1 holds 2 of 5 streams');
  await see(row(page, 'AWAY'), 'on other servers');
  await row(page, 'AWAY').click();
  await see(page, 'only its settings are known');
  await go(page, 'connections');
  await see(page, 'These are the connections of n1.');
  await go(page, 'overview');
  await see(card(page, 'Needs attention'), 'Nothing in what this page can see.');
});

scenario('a follower names the leader, with every login', async () => {
  const { leader } = (await app.jsm.streams.info('SHARED')).cluster;
  const follower = [n1, n2, n3].find(one => one.name !== leader);
  for (const user of [undefined, 'app', 'sys']) {
    const page = await (user ? openAs(follower, user, 'cluster') : open(follower, 'cluster'));
    await see(row(page, 'SHARED'), `${leader} leads`);
    await see(row(page, 'SHARED'), 'works');
    await go(page, 'streams/APP/SHARED');
    await see(page, `${leader} leads`);
    assert.equal(await page.getByText('has no leader').count(), 0);
  }
});

scenario('every server shows a standby that has stopped, with every login', async () => {
  await until(() => app.jsm.streams.add({ name: 'NATRIUM_MIGRATION', subjects: ['_NATRIUM.MIGRATION.>'], num_replicas: 3 }));
  await app.js.publish('_NATRIUM.MIGRATION./follow', JSON.stringify({ oldest: new Date(Date.now() - 300_000) }));
  for (const [server, user] of [[n1], [n2], [n3], [n1, 'app'], [n2, 'app'], [n3, 'sys'], [n4, 'sys']]) {
    const attention = card(await (user ? openAs(server, user) : open(server)), 'Needs attention');
    await see(attention, /NATRIUM_MIGRATION shows that the standby is [5-9]m/);
    await see(attention, /The standby of account APP is [5-9]m/);
  }
  await app.jsm.streams.update('NATRIUM_MIGRATION', { num_replicas: 1 });
  const { leader } = await until(async () => {
    const { cluster } = await app.jsm.streams.info('NATRIUM_MIGRATION');
    return !cluster.replicas?.length && cluster.leader && cluster;
  });
  await see(await open([n1, n2, n3].find(one => one.name !== leader)), 'The standby of account APP has an unknown age');
  await app.jsm.streams.delete('NATRIUM_MIGRATION');
});

scenario('a system user sees the problems of other servers', async () => {
  const sleeper = createConnection(n2.port, '127.0.0.1').on('error', () => {}).pause();
  sleeper.write(`CONNECT {"user":"app","pass":"${PASSWORD}","name":"sleeper"}\r\nSUB flood 1\r\n`);
  const { nc } = await n2.connect();
  await until(async () => {
    numbered(20, () => nc.publish('flood', new Uint8Array(1 << 19)));
    await nc.flush();
    return (await n2.read('varz')).slow_consumers;
  });
  sleeper.destroy();
  await see(card(await openAs(n1, 'sys'), 'Needs attention'), 'n2: sleeper was too slow');
});

scenario('a user sees its own account on all servers', async () => {
  await n2.connect('app', { name: 'remote-own' });
  await n2.connect('other', { name: 'remote-foreign' });
  const page = await openAs(n1, 'app', 'streams');
  await cell(page, 'AWAY', '7');
  await see(row(page, 'FOREIGN'), 'on other servers');
  await see(page.getByRole('note'), 'The figures of APP come from all servers');
  await go(page, 'overview');
  await page.getByText('AWAY › late: 7 messages unacknowledged past ack_wait').click();
  await button(page, 'Pause').waitFor();
  await go(page, 'connections');
  await page.getByLabel('Search').fill('remote-');
  await page.getByRole('heading', { name: '1 connection' }).waitFor();
  await see(row(page, 'remote-own'), 'n2');
});

scenario('a stuck message and its worker are found from other servers, and it is terminated', async () => {
  await app.jsm.consumers.add('SHARED', { durable_name: 'picky', ack_policy: 'explicit', max_ack_pending: 1 });
  const { leader } = (await app.jsm.streams.info('SHARED')).cluster;
  const [follower, other] = [n1, n2, n3].filter(one => one.name !== leader);
  const worker = await other.connect('app', { name: 'picky-worker' });
  const callback = message => (message.string() === 'fine' ? message.ack() : message.nak(500));
  const consuming = await (await worker.js.consumers.get('SHARED', 'picky')).consume({ callback });
  for (const server of [follower, n4]) {
    const { seq } = await app.js.publish('shared.a', 'poison');
    await app.js.publish('shared.a', 'fine');
    const page = await openAs(server, 'app', 'streams/APP/SHARED/picky');
    await see(card(page, `Stuck on message #${seq}`), 'poison');
    await see(row(page, 'picky-worker'), other.name);
    await button(page, 'Terminate').click();
    await submit(page, `Terminate message ${seq}?`, 'Terminate');
    await until(async () => (await app.jsm.consumers.info('SHARED', 'picky')).ack_floor.stream_seq === seq + 1);
  }
  await consuming.close();
  await app.jsm.consumers.delete('SHARED', 'picky');
});

scenario('a system user sees every account on all servers, and closes a connection of another', async () => {
  const { nc } = await n3.connect('other', { name: 'far-away' });
  const page = await openAs(n1, 'sys', 'streams');
  await cell(page, 'FOREIGN', '9');
  await cell(page, 'AWAY', '7');
  assert.equal(await page.locator('tbody tr').count(), 5);
  assert.equal(await page.getByRole('note').count(), 0);
  await row(page, 'AWAY').click();
  await see(row(page, 'late'), 'past ack_wait');
  await button(page, 'Connect as a user of APP').waitFor();
  await go(page, 'cluster');
  await see(row(page, 'SHARED'), /n\d current/);
  await go(page, 'overview');
  await see(page, 'FOREIGN is full');
  await go(page, 'connections');
  await page.getByLabel('Search').fill('far-away');
  await row(page, 'far-away').click();
  await button(page, 'Close the connection').click();
  await submit(page, 'Close far-away?', 'Disconnect');
  await until(() => nc.isClosed());
});

scenario('pages of several servers have each connection once', async () => {
  await Promise.all(numbered(130, i => [n1, n2, n3][i % 3].connect('other', { name: `spread-${i}` })));
  const page = await openAs(n1, 'sys', 'connections');
  await page.getByLabel('Search').fill('spread-');
  await see(page, '1 to 100 of 130');
  const names = () => page.locator('tbody b').allTextContents();
  const first = await names();
  await button(page, 'Next').click();
  await until(async () => (await names()).length === 30);
  assert.deepEqual([...first, ...await names()].sort(), numbered(130, i => `spread-${i}`).sort());
});

scenario('a server without JetStream shows the streams of the others', async () => {
  const page = await open(n4, 'streams');
  await see(page, 'n4 has no JetStream.');
  await logIn(page, 'app');
  await cell(page, 'AWAY', '7');
  await logIn(page, 'sys');
  await cell(page, 'FOREIGN', '9');
});

scenario('killed servers stay in the picture, with the streams that they had', async () => {
  await until(async () => (await n1.read('historyz')).servers.length === 3);
  await Promise.all([n3.kill(), n4.kill()]);
  const page = await open(n1, 'cluster');
  const servers = card(page, '4 servers');
  await see(servers.getByRole('row').filter({ hasText: 'n3' }), 'missing');
  await see(servers.getByRole('row').filter({ hasText: 'n4' }), 'missing');
  await see(row(page, 'DOOMED'), 'is unavailable without n3');
  await logIn(page, 'sys');
  await go(page, 'streams');
  await cell(page, 'FOREIGN', '9');
  await see(row(page, 'DOOMED'), 'is unavailable without n3');
  await see(row(page, 'SHARED'), 'misses n3');
  await go(page, 'overview');
  await see(page, 'Server n3 is missing');
  await see(page, 'DOOMED is unavailable');
  await see(page.locator('header.top'), '2 servers missing');
  const notes = card(page, 'Needs attention').getByRole('listitem');
  await see(notes.first(), '1 stream with a replica offline');
  assert.equal(await notes.getByText('misses n3').count(), 0);
});

scenario('a cluster without credentials is shown whole from the link in the log', async () => {
  const [near, far] = await startCluster(...numbered(2, i => ({ accounts: '', more: `server_tags: [n${i}]` })));
  const client = await far.connect('', { name: 'over-there' });
  await until(() => fill(client, 'THERE', on(far)).then(() => true));
  await Promise.all(numbered(3, () => client.js.publish('there.a', 'x')));
  const page = await open(near, `streams?token=${await near.token()}`);
  await cell(page, 'THERE', '3');
  await go(page, 'connections');
  await see(row(page, 'over-there'), 'n2');
});
