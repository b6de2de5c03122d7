import { button, enter, logIn, open, openAs, picture, scenario, see, sequences, shows } from './browser.mjs';
import { fill, numbered, startServer, until } from './servers.mjs';
import assert from 'node:assert/strict';

const server = await startServer();
const app = await server.connect();
const RARE = [1, 33, 34, 5000, 10_100];
await fill(app, 'LOG', {}, numbered(10_100, i => (RARE.includes(i) ? ['log.rare', 'a needle (.*'] : ['log.often', 'hay'])));

const find = (page, values) => enter(page, values).then(() => button(page, 'Find').click());

scenario('a search pauses at its bounds, and goes on without a gap', async () => {
  const page = await openAs(server, 'app', 'streams/APP/LOG');
  await page.clock.setFixedTime(Date.now()); // so that a slow machine does not reach the bound of time first
  await find(page, { 'Payload contains': 'NEEDLE (.*' });
  await until(() => page.getByText('2 found in 10,000 messages, back to #101. There is more').count(), 180);
  await button(page, 'Continue').click();
  await see(page, '5 found in 10,100 messages, back to #1. The search is complete.');
  await shows(page, RARE.toReversed());
});

scenario('a search pages its matches, and leaps over other subjects', async () => {
  const page = await openAs(server, 'app', 'streams/APP/LOG');
  await find(page, { 'Payload contains': 'hay' });
  await button(page, 'Next matches').click();
  await shows(page, numbered(25, i => 10_075 - i));
  await find(page, { Subject: '*.rare', 'Payload contains': 'needle' });
  await see(page, '5 found in 5 messages');
  await find(page, { 'From sequence': '2' });
  await shows(page, RARE.slice(1));
});

scenario('a stopped search asks for nothing more', async () => {
  const page = await openAs(server, 'app', 'streams/APP/LOG');
  await shows(page, numbered(25, i => 10_101 - i));
  // Holds the gets back, so that the search cannot end before the click.
  const gate = await page.evaluateHandle(async () => {
    const { client } = (await import('./dashboard/session.js')).session;
    const api = client.api.bind(client);
    const held = { ...Promise.withResolvers(), gets: [], roundTrip: () => api('INFO') };
    client.api = (what, body) => {
      if (!what.includes('MSG.GET')) return api(what, body);
      held.gets.push(held.promise.then(() => api(what, body)));
      return held.gets.at(-1);
    };
    return held;
  });
  await find(page, { 'Payload contains': 'needle' });
  const asked = await until(() => gate.evaluate(({ gets }) => gets.length));
  await button(page, 'Stop').click();
  assert.equal(await gate.evaluate(async ({ resolve, gets, roundTrip }) => {
    resolve();
    await Promise.all(gets).then(roundTrip);
    return gets.length;
  }), asked);
  await see(page, '0 found in 0 messages. Stopped.');
});

scenario('a search finds only what its user may read', async () => {
  await fill(app, 'KV_profiles', { subjects: ['$KV.profiles.>'] }, ['bob', 'alice', 'bob'].map(name => [`$KV.profiles.${name}.city`, 'Oslo']));
  const page = await logIn(await open(server, 'streams/APP/KV_profiles', { viewport: { width: 400, height: 1300 }, colorScheme: 'dark' }), 'alice', '_INBOX_alice');
  await find(page, { 'Payload contains': 'oslo' });
  await see(page, 'The search is incomplete.');
  await see(page, 'no permission to read');
  assert.deepEqual(await sequences(page), []);
  await find(page, { Subject: '$KV.profiles.alice.>' });
  await see(page, 'The search is complete.');
  assert.deepEqual(await sequences(page), [2]);
  await picture(page, 'search-narrow');
});
