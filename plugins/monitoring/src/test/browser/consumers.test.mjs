import { SECOND, fill, numbered, startServer, take, until } from './servers.mjs';
import { button, card, dialog, go, logIn, open, openAs, row, scenario, see, submit } from './browser.mjs';
import assert from 'node:assert/strict';
import { headers } from '@nats-io/transport-node';

const server = await startServer();
const app = await server.connect();

const add = (stream, name, config) => app.jsm.consumers.add(stream, { durable_name: name, ack_policy: 'explicit', ...config });
const info = (stream, name) => app.jsm.consumers.info(stream, name);
const withHeader = (name, value) => {
  const head = headers();
  head.set(name, value);
  return { headers: head };
};

scenario('no consumer is up to date with overdue messages, spent messages or dead letters', async () => {
  await fill(app, 'DEAD');
  await fill(app, 'JOBS', {}, numbered(3, i => ['jobs.a', String(i)]));
  await add('JOBS', 'overdue', { ack_wait: SECOND });
  await add('JOBS', 'spent', { max_deliver: 2 });
  await add('JOBS', 'dying', { metadata: { 'natrium.dead_letter': 'DEAD' } });
  await add('JOBS', 'fine', { metadata: { 'natrium.dead_letter': 'DEAD' } });
  await take(app, 'JOBS', 'overdue', 3);
  for (let i = 0; i < 2; i++) (await take(app, 'JOBS', 'spent', 3)).forEach(message => message.nak());
  await (await app.js.consumers.get('JOBS', 'spent')).next({ expires: 1000 });
  (await take(app, 'JOBS', 'dying', 3)).forEach(message => message.term());
  await Promise.all((await take(app, 'JOBS', 'fine', 3)).map(message => message.ackAck()));
  const page = await openAs(server, 'app', 'streams/APP/JOBS');
  await see(row(page, 'overdue'), '3 messages unacknowledged past ack_wait');
  await see(row(page, 'spent'), '3 messages reached max_deliver');
  await see(row(page, 'dying'), '3 dead letters in DEAD');
  await see(row(page, 'fine'), 'up to date');
  await page.getByTitle('Disconnect').click();
  await see(row(page, 'dying'), 'DEAD holds 3 dead letters');
});

scenario('dead letters, a full stream and a mirror without its origin need attention', async () => {
  await fill(app, 'LOST');
  await fill(app, 'FULL', { discard: 'new', max_msgs: 2 }, numbered(2, () => ['full.a', 'x']));
  await fill(app, 'RING', { discard: 'old', max_msgs: 2 }, numbered(2, () => ['ring.a', 'x']));
  await fill(app, 'ORIGIN', {}, [['origin.a', 'x']]);
  await fill(app, 'COPY', { mirror: { name: 'ORIGIN' } });
  await fill(app, 'ORPHAN', { mirror: { name: 'NOWHERE' } });
  await until(async () => (await app.jsm.streams.info('COPY')).state.messages === 1);
  await app.jsm.streams.delete('ORIGIN');
  await add('RING', 'picky', { metadata: { 'natrium.dead_letter': 'LOST' } });
  (await take(app, 'RING', 'picky', 2)).forEach(message => message.term());
  const page = await open(server);
  const attention = card(page, 'Needs attention');
  await see(attention, 'LOST holds 2 dead letters');
  await see(attention, 'FULL is full and rejects new messages: 2 of 2 messages');
  await see(attention, 'ORPHAN cannot copy from NOWHERE');
  await see(attention, 'COPY cannot copy from ORIGIN');
  assert.equal(await attention.getByText('RING is').count(), 0);
  await see(page.locator('header.top'), /\d+ problems/);
  await attention.getByText('FULL is full').click();
  await page.getByRole('heading', { name: /FULL/ }).waitFor();
  const others = [page, await open(server, 'accounts'), await open(server, 'streams/APP/RING/picky')];
  const overview = await open(server);
  const status = one => one.locator('header.top .pill').textContent();
  await until(async () => {
    const all = await Promise.all([overview, ...others].map(status));
    return /\d+ problems/.test(all[0]) && new Set(all).size === 1;
  });
});

scenario('consumers are judged by their delay, and a loss comes first', async () => {
  await fill(app, 'TICKS', { max_msgs: 3 });
  await fill(app, 'REPORTS', {}, [['reports.a', 'x']]);
  await add('REPORTS', 'hourly', { metadata: { 'natrium.max_delay': '2h' } });
  await add('REPORTS', 'prompt', { metadata: { 'natrium.max_delay': '1ms' } });
  await add('TICKS', 'overrun');
  await Promise.all(numbered(5, () => app.js.publish('ticks.a', 'x')));
  const page = await open(server);
  const notes = page.locator('section.card').first().getByRole('listitem').filter({ hasText: '›' });
  await see(notes.first(), "TICKS › overrun: the stream's limits have removed 2 messages before delivery");
  await see(notes, /prompt: waits for a pull request, .* behind/);
  assert.equal(await notes.getByText('hourly').count(), 0);
  await notes.first().getByRole('link').click();
  await see(page, 'Missed messages');
});

scenario('a consumer is created, paused, resumed, reset, edited and deleted', async () => {
  await fill(app, 'WORK', {}, numbered(10, i => ['work.a', String(i)]));
  const page = await openAs(server, 'app', 'streams/APP/WORK');
  await button(page, 'Create').click();
  await page.getByLabel('Name').fill('worker');
  await submit(page, /Create a consumer/, 'Create');
  await row(page, 'worker').click();
  await see(page.getByRole('status'), 'waits for a pull request');
  await see(card(page, 'Lag').locator('.legend'), '10');

  await button(page, 'Pause').click();
  await submit(page, 'Pause worker', 'Pause');
  await see(page, 'paused for another');
  assert.equal((await info('WORK', 'worker')).paused, true);
  await button(page, 'Resume').click();
  await submit(page, 'Resume worker?', 'Resume');
  assert.ok(!(await info('WORK', 'worker')).paused);

  await button(page, 'Reset').click();
  await page.getByRole('spinbutton', { name: 'Sequence' }).fill('8');
  await submit(page, 'Reset worker?', 'Reset');
  assert.equal((await take(app, 'WORK', 'worker', 1))[0].seq, 8);
  const second = Math.ceil(Date.now() / 1000) * 1000 + 1000;
  await until(() => Date.now() > second);
  await app.js.publish('work.a', 'late');
  await button(page, 'Reset').click();
  await page.getByLabel('Start at').selectOption('time');
  await page.locator('input[name=time]').fill(new Date(second).toISOString().slice(0, 19).replace(/:00$/, ''));
  await submit(page, 'Reset worker?', 'Reset');
  assert.equal((await take(app, 'WORK', 'worker', 1))[0].seq, 11);

  await button(page, 'Edit').click();
  const field = dialog(page, 'Edit worker').getByRole('textbox');
  await field.fill((await field.inputValue()).replace(/"max_ack_pending": \d+/, '"max_ack_pending": 7'));
  await button(page, 'Review').click();
  await submit(page, 'Edit worker', 'Apply');
  assert.equal((await info('WORK', 'worker')).config.max_ack_pending, 7);

  await button(page, 'Delete').click();
  await submit(page, 'Delete worker?', 'Delete');
  await see(page, 'Nobody reads this stream');
  await assert.rejects(info('WORK', 'worker'), /not found/);
});

scenario('blocked keys are listed, from subjects and from headers', async () => {
  await fill(app, 'EVENTS', {}, [...'abaabc'].map(key => [`events.${key}`, key, withHeader('Customer', `customer-${key}`)]));
  await add('EVENTS', 'bytoken', { ack_wait: 600 * SECOND, metadata: { 'natrium.order_by': 'token:2' } });
  await add('EVENTS', 'byheader', { ack_wait: 600 * SECOND, metadata: { 'natrium.order_by': 'header:customer' } });
  await take(app, 'EVENTS', 'bytoken', 3);
  await take(app, 'EVENTS', 'byheader', 3);
  const page = await openAs(server, 'app', 'streams/APP/EVENTS/bytoken');
  const cells = async () => (await card(page, 'Blocked keys').locator('td').allTextContents()).join(' ');
  await until(async () => await cells() === 'a #1 2 b #2 1');
  await go(page, 'streams/APP/EVENTS/byheader');
  await until(async () => await cells() === 'customer-a #1 2 customer-b #2 1');
});

scenario('a dead letter is sent again with its payload and headers, or discarded', async () => {
  await fill(app, 'GRAVE');
  await fill(app, 'BILLS', {}, numbered(2, i => ['bills.new', `bill ${i}`, { ...withHeader('Trace', `t${i}`), msgID: `id${i}` }]));
  for (const name of ['billing', 'audit']) {
    await add('BILLS', name, { metadata: { 'natrium.dead_letter': 'GRAVE' } });
    (await take(app, 'BILLS', name, 2)).forEach(message => message.term(`${name} failed`));
  }
  await until(async () => (await app.jsm.streams.info('GRAVE')).state.messages === 4);
  const page = await openAs(server, 'app', 'streams/APP/BILLS/billing');
  const letters = card(page, 'Dead letters').getByRole('listitem');
  await see(letters, 'terminated: billing failed');
  assert.equal(await letters.count(), 2);
  await button(letters.filter({ hasText: 'bill 1' }), 'Send again').click();
  await submit(page, /Send dead letter/, 'Send again');
  await see(page, /Dead letter \d was sent again/);
  assert.equal((await info('BILLS', 'audit')).num_pending, 0);
  const [again] = await take(app, 'BILLS', 'billing', 1);
  assert.deepEqual([again.subject, again.string(), again.headers.get('Trace'), again.headers.has('Natrium-Reason')], ['bills.new', 'bill 1', 't1', false]);
  await button(letters.filter({ hasText: 'bill 2' }), 'Discard').click();
  await submit(page, /Discard dead letter/, 'Discard');
  await see(page, 'There are none.');
  assert.equal((await app.jsm.streams.info('GRAVE')).state.messages, 2);
});

scenario('a dead letter is kept if its consumer would not get it, or not alone', async () => {
  await fill(app, 'RETURNS');
  await fill(app, 'PARCELS', {}, [['parcels.de', 'x']]);
  await add('PARCELS', 'courier', { filter_subject: 'parcels.de', metadata: { 'natrium.dead_letter': 'RETURNS' } });
  await add('PARCELS', 'customs');
  (await take(app, 'PARCELS', 'courier', 1))[0].term();
  await until(async () => (await app.jsm.streams.info('RETURNS')).state.messages === 1);
  await app.jsm.consumers.update('PARCELS', 'courier', { filter_subject: 'parcels.fr' });
  const page = await openAs(server, 'app', 'streams/APP/PARCELS/courier');
  await button(page, 'Send again').click();
  const form = page.getByRole('dialog');
  await button(form, 'Send again').click();
  await see(form, 'filter does not match');
  await app.jsm.consumers.update('PARCELS', 'courier', { filter_subject: 'parcels.de' });
  await app.jsm.streams.purge('PARCELS');
  await button(form, 'Send again').click();
  await see(form, 'would also reach customs');
  assert.equal((await app.jsm.streams.info('RETURNS')).state.messages, 1);
  await form.getByLabel('Store a copy').check();
  await submit(page, /Send dead letter/, 'Send again');
  assert.equal((await take(app, 'PARCELS', 'courier', 1))[0].string(), 'x');
});

scenario('the list of dead letters follows their count, and Discard all takes only those that it has counted', async () => {
  await fill(app, 'BIN');
  await fill(app, 'MAIL', {}, numbered(7, i => ['mail.a', `letter ${i}`]));
  await add('MAIL', 'post', { metadata: { 'natrium.dead_letter': 'BIN' } });
  const page = await openAs(server, 'app', 'streams/APP/MAIL/post');
  await see(page, 'There are none.');
  (await take(app, 'MAIL', 'post', 2)).forEach(message => message.term());
  await see(card(page, 'Dead letters'), 'letter 2');
  await button(page, 'Discard all').click();
  await see(page.getByRole('dialog'), '2 dead letters will be gone');
  (await take(app, 'MAIL', 'post', 5)).forEach(message => message.term());
  await until(async () => (await app.jsm.streams.info('BIN')).state.messages === 7);
  await submit(page, /Discard all/, 'Discard all');
  assert.equal((await app.jsm.streams.info('BIN')).state.messages, 5);
});

scenario('a reset beyond the end, and an action on a consumer that was replaced, are refused', async () => {
  await fill(app, 'SHORT', {}, numbered(3, () => ['short.a', 'x']));
  await add('SHORT', 'reader');
  const page = await openAs(server, 'app', 'streams/APP/SHORT/reader');
  const form = page.getByRole('dialog');
  await button(page, 'Reset').click();
  await form.getByRole('spinbutton').fill('999');
  await button(form, 'Reset').click();
  await see(form, 'SHORT ends at 3');
  assert.equal((await info('SHORT', 'reader')).num_pending, 3);
  await button(form, 'Cancel').click();
  await button(page, 'Delete').click();
  await app.jsm.consumers.delete('SHORT', 'reader');
  const { created } = await add('SHORT', 'reader');
  await button(form, 'Delete').click();
  await see(page, /created again meanwhile|There is no consumer/);
  assert.equal((await info('SHORT', 'reader')).created, created);
});

scenario('a new consumer gets its max delay, and one of the same name is kept', async () => {
  await fill(app, 'SALES');
  await add('SALES', 'taken', { filter_subject: 'sales.de' });
  const page = await openAs(server, 'app', 'streams/APP/SALES');
  await page.getByRole('button', { name: /^Create/ }).click();
  const form = page.getByRole('dialog');
  await form.getByLabel('Name').fill('taken');
  await form.getByLabel('Late after').fill('1d12h');
  await button(form, 'Create').click();
  await see(form, 'exists already');
  assert.equal((await app.jsm.consumers.info('SALES', 'taken')).config.filter_subject, 'sales.de');
  await form.getByLabel('Name').fill('daily');
  await submit(page, /Create a consumer/, 'Create');
  assert.equal((await app.jsm.consumers.info('SALES', 'daily')).config.metadata['natrium.max_delay'], '1d12h');
});

/** A consumer that has delivered the first of three messages twice, and can deliver no other. Returns that message. */
async function stick(stream, payload) {
  await fill(app, stream, {}, numbered(3, i => [stream.toLowerCase() + '.a', i === 1 ? payload : 'fine']));
  await add(stream, 'worker', { max_ack_pending: 1, ack_wait: 600 * SECOND });
  return failOnce(stream);
}

async function failOnce(stream) {
  (await take(app, stream, 'worker', 1))[0].nak();
  return (await take(app, stream, 'worker', 1))[0];
}

scenario('a stuck message is shown and terminated only with the permissions', async () => {
  const secret = '<img/src=x/onerror=alert(1)>';
  await stick('STUCK', secret);
  const page = await openAs(server, 'sys', 'streams/APP/STUCK/worker');
  const stuck = card(page, 'Stuck on message #1');
  await see(stuck, 'A user of APP who may read it');
  await see(page.getByRole('status'), 'message #1 is unacknowledged after 2 deliveries');
  assert.doesNotMatch(JSON.stringify(await server.read('streamz?stream=STUCK&consumer=worker')), /onerror|_INBOX/);

  await logIn(page, 'reader');
  await see(stuck, secret);
  assert.equal(await page.locator('main img').count(), 0);
  await button(stuck, 'Terminate').click();
  await button(dialog(page, 'Terminate message 1?'), 'Terminate').click();
  await see(page.getByRole('dialog'), 'Permissions Violation for Publish to "$JS.ACK.STUCK.worker.');
  await submit(page, 'Terminate message 1?', 'Cancel');

  await logIn(page, 'alice', '_INBOX_alice');
  await see(stuck, /cannot read it.*no permission to read/);
  assert.doesNotMatch(await stuck.textContent(), /onerror|Terminate/);
  assert.equal((await info('STUCK', 'worker')).num_ack_pending, 1);

  await logIn(page, 'app');
  await button(stuck, 'Terminate').click();
  await see(page, 'It stays in STUCK.');
  await submit(page, 'Terminate message 1?', 'Terminate');
  await stuck.waitFor({ state: 'detached' });
  assert.equal((await take(app, 'STUCK', 'worker', 1))[0].seq, 2);
});

scenario('no other message is terminated if the consumer moves on during the question', async () => {
  const first = await stick('MOVING', 'x');
  const page = await openAs(server, 'app', 'streams/APP/MOVING/worker');
  await button(page, 'Terminate').click();
  await first.ackAck();
  await failOnce('MOVING');
  await see(page, 'Stuck on message #2');
  await button(dialog(page, 'Terminate message 1?'), 'Terminate').click();
  await see(page, 'worker is no longer stuck on message 1.');
  assert.equal((await info('MOVING', 'worker')).num_ack_pending, 1);
});

scenario('waiting, busy and subscribed workers are listed, and no other connection', async () => {
  await fill(app, 'CREW', {}, [['crew.a', 'x']]);
  await add('CREW', 'pulled', { ack_wait: 600 * SECOND });
  await add('CREW', 'pushed', { deliver_subject: 'to.crew', deliver_group: 'crew' });
  const [busy, idle, member] = [await server.connect('app', { name: 'busy' }), await server.connect('app', { name: 'idle' }), await server.connect('app', { name: 'member' })];
  const inbox = busy.nc.subscribe('büro.*');
  busy.nc.publish('$JS.API.CONSUMER.MSG.NEXT.CREW.pulled', '1', { reply: 'büro.1' });
  await until(() => inbox.getReceived());
  const consuming = await (await idle.js.consumers.get('CREW', 'pulled')).consume({ callback() {} });
  for (const { nc } of [member, await server.connect('other')]) nc.subscribe('to.crew', { queue: 'crew' });
  const page = await open(server, 'streams/APP/CREW/pulled');
  const lists = names => until(async () => (await card(page, 'Workers').locator('td b').allTextContents()).join() === names, 30);
  await lists('busy,idle');
  await see(row(page, 'busy'), /pulled .* ago/);
  await see(row(page, 'idle'), 'waiting for messages');
  await consuming.close();
  await lists('busy');
  await go(page, 'streams/APP/CREW/pushed');
  await lists('member');
});

scenario('a worker is listed although each of its pulls has a new inbox', async () => {
  await fill(app, 'HASTY', {}, []);
  await add('HASTY', 'worker');
  const { nc } = await server.connect('app', { name: 'hasty' });
  let pulls = 0;
  let inbox;
  const pull = () => {
    const former = inbox;
    inbox = nc.subscribe(`hasty-${++pulls}`);
    nc.publish('$JS.API.CONSUMER.MSG.NEXT.HASTY.worker', '1', { reply: inbox.getSubject() });
    former?.unsubscribe();
    return nc.flush();
  };
  const page = await open(server, 'streams/APP/HASTY/worker');
  await page.route(/connz/, route => pull().then(() => route.continue()));
  await see(row(page, 'hasty'), 'waiting for messages');
  await page.unrouteAll({ behavior: 'wait' });
});

scenario('the lag chart has the time before the visit', async () => {
  await fill(app, 'PAST', {}, numbered(7, () => ['past.a', 'x']));
  await add('PAST', 'worker');
  await until(async () => (await server.read('streamz?stream=PAST&consumer=worker')).streams[0].consumers[0].delivered.activity.backlog[0].age > SECOND);
  await app.jsm.streams.purge('PAST');
  const chart = card(await open(server, 'streams/APP/PAST/worker'), 'Lag');
  await see(chart, 'unprocessed0');
  await chart.locator('.u-over').hover({ position: { x: 1, y: 20 } });
  await see(chart, 'unprocessed7');
});
