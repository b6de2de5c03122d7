// Four faults on three servers with the default max_delay, one after another. Each must lead the overview within 40 s,
// for a visitor at a follower, a user and a system user, and a worker that pulls every ten seconds must never be listed.
// It takes three minutes and measures time, so it runs only by name.

import { card, open, openAs, scenario, see } from './browser.mjs';
import { fill, numbered, startCluster, until } from './servers.mjs';
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';

const LIMIT_SECONDS = 40;

const servers = await startCluster(...numbered(3, i => ({ more: `server_tags: [n${i}]` })));
const first = await servers[0].connect();
await until(() => fill(first, 'ORDERS', { num_replicas: 3 }).then(() => true));
const { leader } = (await first.jsm.streams.info('ORDERS')).cluster;
const doomed = servers.find(one => one.name === leader);
const [near, other] = servers.filter(one => one !== doomed);
const app = await near.connect('app', { name: 'shop' });
for (const name of numbered(14, i => `REGION${i}`)) await fill(app, name, { num_replicas: 3 });
await fill(app, 'AUDIT', { placement: { tags: [leader] } });

const every = (millis, task) => setInterval(() => app.nc.isClosed() || task(), millis).unref();
every(100, () => numbered(5, () => app.nc.publish('orders.new', 'order')));

/** Starts a worker that takes up to `batch` messages at each turn, and returns its timer. */
async function work(name, millis, batch, answer = () => '+ACK') {
  await app.jsm.consumers.add('ORDERS', { durable_name: name, ack_policy: 'explicit', deliver_policy: 'new', max_ack_pending: -1, filter_subject: 'orders.new' });
  app.nc.subscribe(`work.${name}`, { callback: (_, message) => message.reply && message.respond(answer(message.string())) });
  return every(millis, () => app.nc.publish(`$JS.API.CONSUMER.MSG.NEXT.ORDERS.${name}`, JSON.stringify({ batch, no_wait: true }), { reply: `work.${name}` }));
}

scenario('each fault is named first, and the healthy worker never', async () => {
  await work('healthy', 10_000, 10_000);
  const pages = { visitor: await open(near), user: await openAs(near, 'app'), system: await openAs(near, 'sys') };
  const titles = async page => {
    const all = await card(page, 'Needs attention').locator('li b').allTextContents();
    assert.deepEqual(all.filter(title => title.includes('› healthy')), []);
    return all;
  };
  const expect = (name, isRight) => Promise.all(Object.entries(pages).map(async ([login, page]) => {
    const start = Date.now();
    for (let all; !isRight(all = await titles(page), login); await sleep(400)) {
      assert.ok(Date.now() - start < LIMIT_SECONDS * 1000, `${name} for the ${login}: ${all.join(' | ')}`);
    }
    console.log(`${name}, ${login}: ${(Date.now() - start) / 1000} s`);
    await page.screenshot({ path: `pictures/attention-${name}-${login}.png` });
  }));

  await see(pages.system, 'all well');
  await see(pages.visitor.locator('header.top'), '3 servers online');
  await expect('healthy', all => !all.length);

  const billing = await work('billing', 1000, 5);
  await expect('slow', ([top], login) => (login === 'visitor' ? /billing: .* behind/ : /billing: too slow, lag grows/).test(top));
  clearInterval(billing);
  await app.jsm.consumers.delete('ORDERS', 'billing');

  const shipping = await work('shipping', 500, 1000, text => (text === 'poison' ? '-NAK' : '+ACK'));
  const mailer = await work('mailer', 500, 1000);
  await app.js.publish('orders.new', 'poison');
  await expect('poison', ([top]) => /shipping: message #[\d,]+ is unacknowledged after \d+ deliveries/.test(top));
  const follower = await open(near, 'streams/APP/ORDERS/shipping');
  await see(follower.getByRole('status'), 'is unacknowledged after');
  await follower.screenshot({ path: 'pictures/attention-consumer.png' });
  await follower.close();

  clearInterval(mailer);
  await expect('dead', ([top]) => /mailer: (waits for a pull request|has delivered nothing)/.test(top));

  process.kill(doomed.pid, 'SIGSTOP');
  await expect('frozen', ([top]) => top === `Server ${leader} is missing`);
  await doomed.kill();
  await expect('lost', ([top]) => top === `Server ${leader} is missing`);
  await see(pages.visitor.locator('header.top'), `${leader} missing`);
  await Promise.all(Object.values(pages).map(page => see(page, 'AUDIT is unavailable · 15 streams with a replica offline')));
  await expect('lost', all => all.length === 3 && all[1].includes('mailer') && all[2].includes('shipping'));

  clearInterval(shipping);
  await other.kill();
  await see(pages.visitor, 'more streams are unavailable · streams cannot be created');
  await until(async () => (await near.read('healthz?details=true')).errors?.length);
  await pages.visitor.waitForResponse(answer => answer.url().includes('healthz'));
  await expect('two-lost', all => all.length === 2 && all.every(title => title.endsWith('is missing')));
});
